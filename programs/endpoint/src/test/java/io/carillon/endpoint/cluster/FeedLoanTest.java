// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.TableChanges;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The endpoint beside member 1, whose sidecar comes and goes, while those of 2 and 3 lend it their feeds. */
@Timeout(60)
final class FeedLoanTest {
    @TempDir
    private Path directory;
    private final AtomicInteger streams = new AtomicInteger();
    private final AtomicInteger streamsMost = new AtomicInteger();
    private ScriptedSidecar own;
    private ScriptedSidecar second;
    private ScriptedSidecar third;
    private ClusterFeed feed;

    /** A stream straight to the sidecar that the test has for an address. */
    private record Direct(Channel channel) implements PeerFeeds.Stream {
        @Override
        public void write(final ByteBuf bytes) {
            channel.write(bytes);
        }

        @Override
        public void flush() {
            channel.flush();
        }

        @Override
        public void close() {
            channel.close();
        }
    }

    private Future<PeerFeeds.Stream> open(final String address, final EventLoop loop, final ChannelHandler handler) {
        final Promise<PeerFeeds.Stream> opened = loop.newPromise();
        final Path socket = ClusterFeed.socket(directory.resolve(address.replace(":4569", "")));
        new Bootstrap().group(loop).channel(EpollDomainSocketChannel.class).handler(handler)
            .connect(new DomainSocketAddress(socket.toString())).addListener((final ChannelFuture connected) -> {
                if (!connected.isSuccess()) {
                    opened.tryFailure(connected.cause());
                } else if (opened.trySuccess(new Direct(connected.channel()))) {
                    streamsMost.accumulateAndGet(streams.incrementAndGet(), Math::max);
                    connected.channel().closeFuture().addListener(closed -> streams.decrementAndGet());
                } else {
                    connected.channel().close();
                }
            });
        return opened;
    }

    @BeforeEach
    void begin() throws Exception {
        own = new ScriptedSidecar(directory.resolve("1"));
        second = new ScriptedSidecar(directory.resolve("2"));
        third = new ScriptedSidecar(directory.resolve("3"));
        own.say(ScriptedSidecar.view(5, true, "1", "1", "1", "2", "3"));
        second.say(ScriptedSidecar.view(5, true, "2", "1", "1", "2", "3"));
        // Until a test says otherwise the second one lends, even where it is so slow that the third one is asked in between.
        third.say(ScriptedSidecar.view(5, false, "3", "", "1", "2", "3"));
        feed = new ClusterFeed(directory.resolve("1"));
        feed.borrowsFrom(this::open);
        awaitView(view -> isOwn(view) && view.number() == 5);
        second.awaitEndpoints(0);
        third.awaitEndpoints(0);
    }

    @AfterEach
    void end() throws IOException {
        feed.close();
        own.close();
        second.close();
        third.close();
        assertTrue(streamsMost.get() <= 1, () -> streamsMost + " streams at a time");
    }

    /** Completes with the first view that {@code wanted} takes, of now or later. */
    private ClusterView awaitView(final Predicate<ClusterView> wanted) throws Exception {
        final CompletableFuture<ClusterView> found = new CompletableFuture<>();
        final Runnable look = () -> {
            final ClusterView view = feed.view();
            if (wanted.test(view)) {
                found.complete(view);
            }
        };
        feed.onChange(look);
        look.run();
        return found.get();
    }

    private static boolean isOwn(final ClusterView view) {
        final ClusterMember self = view.self();
        return view.isPrimary() && self != null && self.id().equals("1");
    }

    @Test
    void aQuestionForChangesGoesToTheLenderWhenTheOwnSidecarEnds() throws Exception {
        final CompletableFuture<TableChanges> changes = feed.changes(feed.view().history(), 10, 20);
        own.asked.take();
        own.close();
        second.answer("{\"answer\":" + second.asked.take().path("ask") + ",\"beyond\":10,\"until\":20,\"tables\":{\"d.t\":{"
            + "\"changed\":[11,15],\"unlisted\":[],\"columns\":[{\"width\":4,\"unlisted\":[],\"values\":[7,11,12,8,15,15]}]}}}");
        final TableChanges.Column column = changes.get().tables().get("d.t").columns.getFirst();
        assertEquals(List.of(true, false, true, false), List.of(column.mayHave(7, 10, 20), column.mayHave(7, 12, 20),
            column.mayHave(8, 12, 20), column.mayHave(9, 10, 20)));
    }

    @Test
    void aSidecarThatDoesNotKnowTheQuestionForChangesTellsNothing() throws Exception {
        final CompletableFuture<TableChanges> changes = feed.changes(feed.view().history(), 10, 20);
        own.answer("{\"answer\":" + own.asked.take().path("ask") + ",\"error\":\"it does not know the question\"}");
        assertEquals(TableChanges.UNKNOWN, changes.get());
    }

    /** The own member is there until the others notice; the lender is not taken for it. */
    @Test
    void anotherMemberTellsUntilTheOwnSidecarIsBack() throws Exception {
        own.close();
        second.awaitEndpoints(1);
        assertEquals("1:4569", awaitView(ClusterView::isPrimary).self().endpoint());
        second.say(ScriptedSidecar.view(6, true, "2", "2", "2", "3"));
        final ClusterView without = awaitView(view -> view.number() == 6);
        assertNull(without.self());
        assertEquals("2:4569", Routing.writer(without).endpoint());
        assertNotNull(feed.trouble());

        own = new ScriptedSidecar(directory.resolve("1"));
        own.say(ScriptedSidecar.view(7, true, "1", "2", "1", "2", "3"));
        assertTrue(isOwn(awaitView(view -> view.number() == 7 && feed.trouble() == null)));
        second.awaitEndpoints(0);
    }

    /** One that starts has no view at first, and one that stood still has an old one. */
    @Test
    void theOwnSidecarCountsAgainWhenItIsNotBehind() throws Exception {
        second.say(ScriptedSidecar.view(8, true, "2", "2", "2", "3"));
        own.close();
        awaitView(view -> view.number() == 8);
        final CompletableFuture<ClusterView> other = new CompletableFuture<>();
        feed.onChange(() -> {
            if (feed.view().number() < 8 || !feed.view().isPrimary()) {
                other.complete(feed.view());
            }
        });
        own = new ScriptedSidecar(directory.resolve("1"));
        own.say(ScriptedSidecar.view(-1, false, "", ""));
        own.awaitEndpoints(1);
        own.say(ScriptedSidecar.view(5, true, "1", "1", "1", "2", "3"));
        own.say(ScriptedSidecar.view(9, true, "1", "2", "1", "2", "3"));
        assertTrue(isOwn(awaitView(view -> view.number() == 9)));
        assertFalse(other.isDone(), () -> "there was a gap: " + other.getNow(null));
    }

    @Test
    void theNextMemberTellsWhenTheLenderFails() throws Exception {
        own.close();
        second.awaitEndpoints(1);
        third.say(ScriptedSidecar.view(6, true, "3", "3", "3"));
        second.close();
        awaitView(view -> view.number() == 6);
        assertEquals(1, streams.get());
    }

    /** Its server ended in order, and the sidecar runs on by itself. */
    @Test
    void aSidecarThatLeftTheGroupTellsNothingNew() throws Exception {
        second.say(ScriptedSidecar.view(7, true, "2", "3", "3", "2"));
        own.say(ScriptedSidecar.view(6, true, "1", "2", "2", "3"));
        awaitView(view -> view.number() == 7);
    }

    @Test
    void aMemberWithoutMajorityLendsNothing() throws Exception {
        second.say(ScriptedSidecar.view(5, false, "2", "", "1", "2", "3"));
        third.say(ScriptedSidecar.view(6, true, "3", "3", "3"));
        own.close();
        awaitView(view -> view.number() == 6);
    }

    /** A process that stands still keeps its connections. */
    @Test
    void aSidecarThatSaysNothingIsAway() throws Exception {
        second.say(ScriptedSidecar.view(6, true, "2", "2", "2", "3"));
        own.hang();
        awaitView(view -> view.number() == 6);
        own.say(ScriptedSidecar.view(7, true, "1", "2", "1", "2", "3"));
        assertTrue(isOwn(awaitView(view -> view.number() == 7)));
    }

    @Test
    void anEndpointThatStartsWhileItsNodeIsDownFindsTheOthers() throws Exception {
        final Path file = directory.resolve("1").resolve(KnownEndpoints.FILE);
        while (!Files.exists(file)) {
            assertFalse(Thread.interrupted(), "the test has timed out");
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        feed.close();
        own.close();
        feed = new ClusterFeed(directory.resolve("1"));
        feed.borrowsFrom(this::open);
        assertEquals("1", awaitView(ClusterView::isPrimary).self().id());
    }

    /** A sidecar whose server takes nothing certifies nothing, so it could not tell what became of a COMMIT. */
    @Test
    void besideALostServerAMemberInSyncTells() throws Exception {
        final String self = "\"self\":true";
        second.say(ScriptedSidecar.view(5, true, "2", "1", "1", "2", "3").replace(self, self + ",\"lost\":true"));
        third.say(ScriptedSidecar.view(5, true, "3", "3", "1", "2", "3"));
        own.say(ScriptedSidecar.view(5, true, "1", "1", "1", "2", "3").replace(self, self + ",\"lost\":true"));
        awaitView(view -> view.writer().equals("3"));
        own.say(ScriptedSidecar.view(5, true, "1", "2", "1", "2", "3"));
        assertTrue(isOwn(awaitView(view -> view.writer().equals("2"))));
        third.awaitEndpoints(0);
    }

    /** Who asked one that fails hears from the next. */
    @Test
    void theLenderTellsWhatBecameOfWriteSets() throws Exception {
        final CompletableFuture<WriteSetFates> fates = feed.fates(new UUID(0, 1), 1, 3);
        assertEquals(3, own.asked.take().path("beyond").asInt());
        own.close();
        second.asked.take();
        third.say(ScriptedSidecar.view(5, true, "3", "1", "1", "2", "3"));
        second.close();
        final String question = third.asked.take().path("ask").asText();
        third.answer("{\"answer\":" + question + ",\"beyond\":3,\"settled\":9,\"fates\":[]}");
        assertEquals(9, fates.get().settled());
    }
}
