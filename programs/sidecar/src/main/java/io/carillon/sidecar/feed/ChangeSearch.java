// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.feed;

import io.carillon.certification.conflict.CommittedWriteSet;
import io.carillon.certification.conflict.CommittedWriteSets;
import io.carillon.wsrep.TableChanges;
import io.netty.channel.EventLoop;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers one question for the changes between two seqnos. The engine's thread only copies a page of write sets at a time, and is asked
 * for the next page when this thread has read the last one.
 *
 * <p><b>Threading:</b> the feed's thread.
 */
final class ChangeSearch {
    /** The client waits meanwhile: at either bound the search has taken about a second. */
    static final long SEQNOS_MAX = 1 << 18;
    private static final long LENGTH_MAX = 256L << 20;
    /** Between two attempts while this node has not certified as far as the asker's server. */
    private static final long PAUSE_MS = 2;

    private final FeedSource source;
    private final EventLoop loop;
    private final UUID history;
    private final long after;
    private final long until;
    private final Consumer<TableChanges> answer;
    private final ChangeCollector collector = new ChangeCollector();
    private long deadlineNs;
    /** All write sets above this seqno were read. */
    private long reached;
    private long length;

    /** {@code answer} hears once. Its {@link TableChanges#after} is above {@code after} where the search did not reach back as far. */
    ChangeSearch(final FeedSource source, final EventLoop loop, final UUID history, final long after, final long until,
        final Consumer<TableChanges> answer) {
        this.source = source;
        this.loop = loop;
        this.history = history;
        this.after = Math.max(after, until - SEQNOS_MAX);
        this.until = until;
        this.answer = answer;
        reached = until;
    }

    void begin(final long withinNs) {
        deadlineNs = System.nanoTime() + withinNs;
        next();
    }

    private void next() {
        if (reached <= after || length >= LENGTH_MAX || System.nanoTime() - deadlineNs >= 0) {
            answer.accept(collector.changes(reached, until));
        } else {
            source.committed(history, after, reached).thenAcceptAsync(this::take, loop);
        }
    }

    private void take(final CommittedWriteSets.@Nullable Page page) {
        if (page == null) {
            loop.schedule(this::next, PAUSE_MS, TimeUnit.MILLISECONDS);
            return;
        }
        for (final CommittedWriteSet writeSet : page.writeSets()) {
            if (!collector.add(writeSet)) {
                answer.accept(collector.changes(writeSet.seqno(), until));
                return;
            }
        }
        reached = page.after();
        length += page.length();
        next();
    }
}
