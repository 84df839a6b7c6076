// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cluster;

import io.carillon.wsrep.ClusterView;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Another member's feed, as long as this node has none. Members are asked one after the other until one is in sync, and again
 * when it fails; there is one stream at a time.
 *
 * <p><b>Threading:</b> the feed's thread.
 */
final class FeedLoan {
    private static final Logger LOG = LoggerFactory.getLogger(FeedLoan.class);
    /** For a member to show a primary view; doubled with each round that brought none, as on a machine that is overloaded. */
    private static final long PATIENCE_MS = 400;
    /** Between rounds, doubled as well. */
    private static final long PAUSE_MS = 50;
    private static final int DOUBLED_MAX = 3;

    private final EventLoop loop;
    private final Supplier<List<String>> addresses;
    private final Runnable changed;
    private @Nullable PeerFeeds peers;
    private boolean isWanted;
    private @Nullable SidecarFeed feed;
    private @Nullable Future<PeerFeeds.Stream> opening;
    private @Nullable Future<?> limit;
    private @Nullable Future<?> pause;
    private String lender = "";
    private String failure = "";
    /** Whose turn is next; whoever failed comes last. */
    private int turn;
    private int asked;
    private int rounds;

    /** {@code changed} runs after each change of what the feed says, and when there is another one or none. */
    FeedLoan(final EventLoop loop, final Supplier<List<String>> addresses, final Runnable changed) {
        this.loop = loop;
        this.addresses = addresses;
        this.changed = changed;
    }

    /** Who can be reached; before that nobody is asked. */
    void from(final PeerFeeds reached) {
        peers = reached;
        if (isWanted && feed == null) {
            after(0);
        }
    }

    /** Asks for a feed, unless that is under way. */
    void begin() {
        if (!isWanted) {
            isWanted = true;
            turn = 0;
            asked = 0;
            rounds = 0;
            after(0);
        }
    }

    /** Never at once: who is told of changes may be in the middle of one. */
    private void after(final long ms) {
        if (pause != null) {
            pause.cancel(false);
        }
        pause = loop.schedule(this::next, ms, TimeUnit.MILLISECONDS);
    }

    /** It is needed no more. */
    void end() {
        isWanted = false;
        drop();
    }

    /** One that shows a primary view; null: there is none now. */
    @Nullable SidecarFeed feed() {
        return feed != null && isPrimary(feed) ? feed : null;
    }

    /** Address of the endpoint through which it comes. */
    String lender() {
        return lender;
    }

    /** Why the last member that was asked lends no feed; empty if none was asked. */
    String failure() {
        return failure;
    }

    private static boolean isPrimary(final SidecarFeed feed) {
        final ClusterView view = feed.view();
        return view != null && view.isPrimary();
    }

    private void next() {
        final PeerFeeds reached = peers;
        if (!isWanted || feed != null || reached == null) {
            return;
        }
        final List<String> all = addresses.get();
        if (asked++ >= all.size()) {
            asked = 0;
            after(PAUSE_MS << Math.min(rounds++, DOUBLED_MAX));
            return;
        }
        lender = all.get(turn++ % all.size());
        final SidecarFeed tried = new SidecarFeed(loop, this::heard);
        feed = tried;
        limit(tried);
        final Future<PeerFeeds.Stream> stream = reached.open(lender, loop, tried.handler());
        opening = stream;
        stream.addListener((final Future<PeerFeeds.Stream> opened) -> {
            if (opened.isSuccess() && tried != feed) {
                opened.getNow().close();
            } else if (opened.isSuccess()) {
                tried.begin(opened.getNow());
            } else if (tried == feed) {
                LOG.debug("no feed through {}", lender, opened.cause());
                failure = String.valueOf(opened.cause().getMessage());
                giveUp();
            }
        });
    }

    private void limit(final SidecarFeed tried) {
        limit = loop.schedule(() -> {
            if (tried == feed) {
                LOG.debug("no primary view through {}", lender);
                failure = "the endpoint at " + lender + " shows no synced node in a primary view";
                giveUp();
            }
        }, PATIENCE_MS << Math.min(rounds, DOUBLED_MAX), TimeUnit.MILLISECONDS);
    }

    private void heard(final SidecarFeed from) {
        if (from != feed) {
            return;
        }
        if (from.isEnded() || from.isSilent()) {
            giveUp();
            return;
        }
        if (from.keepsUp()) {
            stopLimit();
            asked = 0;
            rounds = 0;
        } else if (limit == null) {
            limit(from);
        }
        changed.run();
    }

    private void giveUp() {
        drop();
        after(0);
        changed.run();
    }

    private void drop() {
        stopLimit();
        final SidecarFeed dropped = feed;
        feed = null;
        if (opening != null) {
            opening.cancel(false); // of no effect once there is a stream
            opening = null;
        }
        if (dropped != null) {
            dropped.close();
        }
    }

    private void stopLimit() {
        if (limit != null) {
            limit.cancel(false);
            limit = null;
        }
    }
}
