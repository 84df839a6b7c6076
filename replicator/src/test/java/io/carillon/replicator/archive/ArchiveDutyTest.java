// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.MemberId;
import io.carillon.group.RingMember;
import io.carillon.group.RingView;
import io.carillon.replicator.members.GroupState;
import io.carillon.replicator.members.MemberInfo;
import io.carillon.replicator.message.Control;
import io.carillon.wsrep.NodeState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The choice of the archiver, and its marks, on an order without faults. {@code ArchiveSeedsTest} adds the faults. */
class ArchiveDutyTest {
    private static final long TICK_NS = 100_000_000L;

    private record Sent(MemberId from, Control control) {
    }

    private final GroupState group = new GroupState((all, joiner, donors) -> MemberId.NONE);
    private final List<Sent> waiting = new ArrayList<>();
    private final Map<Long, Control> log = new TreeMap<>();
    private List<Bidder> members = List.of();
    private long nowNs;
    private long index;
    private long seqno = 100;
    private long storeEnd = -1;
    private long branchIndex;
    private boolean isWriting = true;
    private boolean isStoreAway;
    private final Bidder a = new Bidder(1);
    private final Bidder b = new Bidder(2);
    private final Bidder c = new Bidder(3);

    private final class Bidder implements ArchiveDuty.Side {
        final MemberId id;
        ArchiveDuty duty = new ArchiveDuty(this, group);
        String place = "/backup";
        long first = 1;
        long deliveredMax = Long.MAX_VALUE;
        long aheadMs;
        boolean isSilent;
        boolean isStuck;
        boolean isTakingBase;

        Bidder(final int number) {
            id = new MemberId(7, number);
            restart(0);
        }

        void restart(final long markIndex) {
            duty = new ArchiveDuty(this, group);
            duty.begin(() -> place, () -> nowNs / 1_000_000 + aheadMs);
            duty.recall(markIndex);
        }

        void tick() {
            if (duty.turn() != ArchiveDuty.NO_TURN && !isSilent) {
                storeEnd = isStoreAway || isStuck ? storeEnd : seqno;
                duty.report(duty.turn(), isStoreAway ? -1 : storeEnd, isStoreAway, isTakingBase);
            }
            duty.tick(nowNs);
        }

        RingMember inView() {
            return new RingMember(id, toString(), 1,
                new MemberInfo(new UUID(8, id.lsb()), toString(), "", NodeState.SYNCED, 0, 0, seqno, 0, index).encode());
        }

        @Override
        public MemberId self() {
            return id;
        }

        @Override
        public long nowNs() {
            return nowNs;
        }

        @Override
        public boolean isActive() {
            return true;
        }

        @Override
        public long stableIndex() {
            return index;
        }

        @Override
        public long stableSeqno() {
            return seqno;
        }

        @Override
        public long firstSeqno() {
            return first;
        }

        @Override
        public long deliveredIndex() {
            return Math.min(index, deliveredMax);
        }

        @Override
        public boolean beginsBranch(final long at) {
            return at == branchIndex;
        }

        @Override
        public @Nullable Control logged(final long at) {
            return log.get(at);
        }

        @Override
        public void send(final Control control) {
            assertTrue(control.since() <= group.protocol());
            waiting.add(new Sent(id, control));
        }

        @Override
        public String toString() {
            return "n" + id.lsb();
        }
    }

    /** The first member is the writer. */
    private void view(final Bidder... all) {
        members = List.of(all);
        index++;
        seqno++;
        group.view(new RingView(new UUID(1, 2), index, index, seqno, index, true, "", members.stream().map(Bidder::inView).toList()));
        members.forEach(member -> member.duty.view());
    }

    /** Lets time pass, and returns the members that have archived in it. */
    private Set<Bidder> run(final int seconds) {
        final Set<Bidder> archivers = new HashSet<>();
        for (int tick = 0; tick < 10 * seconds; tick++) {
            nowNs += TICK_NS;
            seqno += isWriting ? 1 : 0;
            members.forEach(Bidder::tick);
            waiting.forEach(this::order);
            waiting.clear();
            archivers.addAll(archivers());
            assertEquals(archivers().size(), archivers().stream().map(member -> member.place).distinct().count());
        }
        return archivers;
    }

    private void order(final Sent sent) {
        log.put(++index, sent.control);
        for (final Bidder member : members) {
            if (sent.control instanceof Control.Archived mark) {
                member.duty.ordered(index, mark);
            } else {
                member.duty.ordered(sent.from, (Control.ArchiveBid) sent.control);
            }
        }
    }

    private List<Bidder> archivers() {
        return members.stream().filter(member -> member.duty.turn() != ArchiveDuty.NO_TURN).toList();
    }

    private List<Control.Archived> marks() {
        return log.values().stream().filter(Control.Archived.class::isInstance).map(Control.Archived.class::cast).toList();
    }

    private void startThree() {
        view(a, b, c);
        assertEquals(Set.of(b), run(15));
    }

    @Test
    void theFounderHandsOverOnlyAfterItsBase() {
        view(a);
        assertEquals(Set.of(a), run(1));
        a.isTakingBase = true;
        view(a, b, c);
        assertEquals(Set.of(a), run(100));
        a.isTakingBase = false;
        run(12);
        assertEquals(List.of(b), archivers());
    }

    @Test
    void viewsAndADesyncLeaveTheArchiverRunning() {
        view(a, c);
        run(15);
        final long turn = c.duty.turn();
        view(a, b, c);
        group.desync(c.id, true);
        assertEquals(Set.of(c), run(100));
        assertEquals(turn, c.duty.turn());
    }

    @Test
    void aSilentArchiverIsReplacedAfterThirtySeconds() {
        startThree();
        b.isSilent = true;
        assertEquals(Set.of(b), run(29));
        run(2);
        assertEquals(Set.of(c), run(100));
    }

    @Test
    void anArchiverThatStoresNothingIsNoticedByAllAndReplaced() {
        startThree();
        b.isStuck = true;
        assertEquals(Set.of(b), run(100));
        assertEquals(100, a.duty.lagNs() / 1e9, 2);
        run(25);
        assertEquals(List.of(c), archivers());
        assertEquals(0, a.duty.lagNs() / 1e9, 2);
    }

    @Test
    void whileTheStoreIsAwayMarksContinueAndNoShortLogTakesOver() {
        startThree();
        isStoreAway = true;
        c.first = seqno + 1;
        final int before = marks().size();
        assertEquals(Set.of(a, b), run(200));
        assertEquals(200, marks().size() - before, 3);
        members.forEach(member -> assertEquals(storeEnd, member.duty.neededFrom()));
        view(c);
        assertEquals(Set.of(c), run(1));
    }

    @Test
    void aRestartedClusterRemembersTheArchivesEnd() {
        startThree();
        isStoreAway = true;
        run(2);
        b.restart(0);
        c.restart(c.duty.markIndex());
        b.first = seqno;
        view(b, c);
        assertEquals(List.of(-1L, storeEnd), List.of(b.duty.neededFrom(), c.duty.neededFrom()));
        assertEquals(Set.of(c), run(100));
    }

    @Test
    void aNewBranchGetsANewArchiverAfterItsViewIsDelivered() {
        startThree();
        final long turn = b.duty.turn();
        log.clear();
        seqno = 110;
        b.deliveredMax = index;
        branchIndex = index + 1;
        view(b);
        b.duty.report(turn, 105, false, false);
        assertEquals(Set.of(), run(5));
        assertEquals(-1, b.duty.stored());
        b.deliveredMax = Long.MAX_VALUE;
        assertEquals(turn + 1, b.duty.turn());
    }

    @Test
    void eachPlaceHasItsOwnArchiverAndANodeWithoutOneKeepsNothing() {
        startThree();
        b.place = "";
        c.place = "/other";
        run(1);
        assertEquals(List.of(a, c), archivers());
        assertEquals(Long.MAX_VALUE, b.duty.neededFrom());
    }

    @Test
    void aMarkFollowsTheLastCommitAndThenOneEachMinute() {
        startThree();
        isWriting = false;
        run(1);
        assertEquals(seqno, marks().getLast().stable());
        final int before = marks().size();
        run(185);
        assertEquals(3, marks().size() - before);
    }

    @Test
    void aClockThatIsALittleBehindIsClampedButOneFarAheadIsForgotten() {
        b.aheadMs = 30_000;
        startThree();
        final long last = marks().getLast().clockMs();
        view(a, c);
        run(5);
        assertEquals(last, marks().getLast().clockMs());
        c.aheadMs = 86_400_000;
        run(2);
        view(a);
        run(2);
        assertEquals(nowNs / 1e6, (double) marks().getLast().clockMs(), 1000);
    }
}
