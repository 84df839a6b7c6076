// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.scrub;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.wsrep.Suspect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScrubTest {
    private static final long PERIOD_S = 100;
    private static final List<String> ALL = List.of("n1", "n2", "n3");
    private static final Suspect STOCK = new Suspect("shop", "stock", true);

    @TempDir
    private Path directory;
    private final Map<String, Member> members = new TreeMap<>();
    private final List<Runnable> underWay = new ArrayList<>();
    private long seconds = 1_000_000;
    private String cluster = "first";

    private final class Member implements Scrub.Host, Scrub.Worker {
        final String name;
        final Scrub scrub;
        boolean isOn = true;
        boolean isFit = true;
        boolean hasWorker;
        OptionalInt exitStatus = OptionalInt.empty();

        Member(final String name) throws IOException {
            this.name = name;
            scrub = new Scrub(Files.createDirectories(directory.resolve(name)), this);
            members.put(name, this);
        }

        ScrubOrder poll(final boolean isIdle) {
            return scrub.hear(new ScrubNews.Poll(pid(), isIdle));
        }

        /** As through the admin socket. */
        void tell(final ScrubNews news) throws IOException {
            scrub.hear(ScrubJson.read(ScrubJson.write(news), ScrubNews.class));
        }

        @Override
        public void send(final String member, final byte[] payload) {
            final Member receiver = members.get(member);
            if (receiver != null) {
                underWay.add(() -> receiver.scrub.onPayload(name, payload));
            }
        }

        @Override
        public Scrub.Worker startWorker() {
            hasWorker = true;
            exitStatus = OptionalInt.empty();
            return this;
        }

        @Override
        public long nowNs() {
            return TimeUnit.SECONDS.toNanos(seconds);
        }

        @Override
        public long nowMs() {
            return seconds * 1000;
        }

        @Override
        public long pid() {
            return 42;
        }

        @Override
        public OptionalInt exitStatus() {
            return exitStatus;
        }

        @Override
        public void end() {
            hasWorker = false;
        }
    }

    @BeforeEach
    void startMembers() throws IOException {
        for (final String name : ALL) {
            new Member(name);
        }
    }

    private void pass(final long count) {
        for (long i = 0; i < count; i++) {
            seconds++;
            final Map<String, String> view = members.keySet().stream().collect(Collectors.toMap(name -> name, name -> name));
            members.values().forEach(each -> each.scrub.tick(new Scrub.Standing(cluster, each.name, view, each.isFit, each.isOn,
                PERIOD_S * 1000, 2)));
            while (!underWay.isEmpty()) {
                underWay.removeFirst().run();
            }
        }
    }

    private Member member(final String name) {
        return members.get(name);
    }

    private List<String> workers() {
        return members.values().stream().filter(each -> each.hasWorker).map(each -> each.name).toList();
    }

    private ScrubRecord record(final String name) {
        return member(name).scrub.state().record();
    }

    private ScrubNews stockDiffers() {
        return new ScrubNews.Differs(new KnownDifference(STOCK, "rows", "shop.stock", List.of("n3"), true, seconds * 1000, seconds * 1000));
    }

    @Test
    void oneMemberWorksOnceTheMembersHaveSettledAndAnotherTakesOver() {
        pass(PERIOD_S / 10);
        assertEquals(List.of(), workers());
        pass(1);
        assertEquals(List.of("n1"), workers());
        assertTrue(member("n1").poll(true).isRoundDue());
        members.remove("n1");
        pass(PERIOD_S / 10 + 1);
        assertEquals(List.of("n2"), workers());
    }

    @Test
    void anyMemberPausesOrEndsTheWork() {
        pass(20);
        member("n3").isFit = false;
        pass(1);
        assertEquals(ScrubOrder.Action.PAUSE, member("n1").poll(false).action());
        member("n3").isFit = true;
        pass(1);
        assertEquals(ScrubOrder.Action.WORK, member("n1").poll(false).action());
        member("n2").isOn = false;
        pass(2);
        assertEquals(List.of(), workers());
        assertEquals("is turned off on n2", member("n3").scrub.state().activity());
    }

    @Test
    void suspectOfAnyMemberReachesTheWorkerOnceAfterAQuietMoment() throws IOException {
        pass(20);
        member("n1").tell(new ScrubNews.Round(ALL, seconds * 1000, true, ""));
        member("n3").scrub.suspect(List.of(STOCK, Suspect.SYSTEM));
        pass(1);
        assertEquals(List.of(), member("n1").poll(true).suspects());
        pass(2);
        final ScrubOrder order = member("n1").poll(true);
        assertEquals(List.of(STOCK, Suspect.SYSTEM), order.suspects());
        assertFalse(order.isRoundDue());
        assertEquals(List.of(), member("n1").poll(true).suspects());
    }

    @Test
    void differenceStaysUntilALaterComparisonWithItsNodeFindsNone() throws IOException {
        pass(20);
        final long beganMs = seconds * 1000;
        member("n1").tell(stockDiffers());
        member("n1").tell(new ScrubNews.Compared(STOCK, ALL, beganMs));
        member("n1").tell(new ScrubNews.Round(ALL, beganMs, false, ""));
        pass(1);
        member("n2").tell(new ScrubNews.Compared(STOCK, List.of("n1", "n2"), seconds * 1000));
        member("n2").tell(new ScrubNews.Round(ALL, seconds * 1000, true, "table shop.stock: it is locked"));
        pass(1);
        assertEquals(List.of(1, 1, 1), ALL.stream().map(name -> record(name).differences().size()).toList());
        assertEquals(-1, record("n3").equalMs());
        member("n2").tell(new ScrubNews.Compared(STOCK, ALL, seconds * 1000));
        pass(1);
        assertEquals(List.of(), record("n3").differences());
    }

    @Test
    void roundWithoutTheNodeThatDiffersDoesNotClearIt() throws IOException {
        pass(20);
        member("n1").tell(stockDiffers());
        pass(1);
        member("n1").tell(new ScrubNews.Round(List.of("n1", "n2"), seconds * 1000, true, ""));
        assertEquals(1, record("n1").differences().size());
    }

    @Test
    void scrubThatNeverBeginsBecomesOverdue() {
        member("n3").isFit = false;
        pass(2 * PERIOD_S);
        assertFalse(member("n2").scrub.state().isOverdue());
        pass(2);
        assertTrue(member("n2").scrub.state().isOverdue());
    }

    @Test
    void roundThatBeganBeforeADifferenceDoesNotCountAsEqual() throws IOException {
        pass(20);
        member("n1").tell(stockDiffers());
        member("n1").tell(new ScrubNews.Round(ALL, (seconds - 1) * 1000, true, ""));
        assertEquals(-1, record("n1").equalMs());
        assertEquals(1, record("n1").differences().size());
    }

    @Test
    void resultsOutlastRestartsButNotTheCluster() throws IOException {
        pass(20);
        member("n1").tell(stockDiffers());
        pass(1);
        Files.writeString(directory.resolve("n2/scrub.json"), "{\"cluster\": ");
        startMembers();
        pass(2);
        assertEquals(List.of(1, 1, 1), ALL.stream().map(name -> record(name).differences().size()).toList());
        cluster = "second";
        pass(1);
        assertEquals(List.of(), record("n1").differences());
    }

    @Test
    void workerThatDiesIsReportedAndStartedAgainAndTheScrubBecomesOverdue() {
        pass(20);
        member("n1").exitStatus = OptionalInt.of(3);
        member("n1").hasWorker = false;
        pass(1);
        assertEquals("its worker has exited with status 3", record("n2").failure());
        assertEquals(List.of(), workers());
        pass(2 * PERIOD_S - 1);
        assertEquals(List.of("n1"), workers());
        assertFalse(member("n2").scrub.state().isOverdue());
        pass(2);
        assertTrue(member("n2").scrub.state().isOverdue());
    }
}
