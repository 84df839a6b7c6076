// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.group.MemberId;
import io.carillon.group.RingMember;
import io.carillon.replicator.members.MemberInfo;
import io.carillon.replicator.members.MemberState;
import io.carillon.sidecar.admin.DdlStatus.OnNode;
import io.carillon.wsrep.LongDdl;
import io.carillon.wsrep.LongDdl.Phase;
import io.carillon.wsrep.NodeState;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What {@code carillon status --json} says of long DDL statements. */
final class DdlStatusTest {
    private static final Instant NOW = Instant.parse("2026-03-01T12:00:10.500Z");

    private final MemberState a = member(1, "a", 120);
    private final MemberState b = member(2, "b", 99);
    private final MemberState c = member(3, "c", 120);

    private static MemberState member(final long number, final String name, final long released) {
        return member(new MemberId(0, number), new UUID(1, number), name, released);
    }

    private static MemberState member(final MemberId id, final UUID session, final String name, final long released) {
        return MemberState.of(new RingMember(id, name, 1,
            new MemberInfo(session, name, "", NodeState.SYNCED, 0, 0, released, 0, 0).encode()));
    }

    private static LongDdl ddl(final long seqno, final Phase phase, final long runningMs) {
        return new LongDdl(seqno, phase, runningMs, "ALTER TABLE t", "", -1, 0, -1, 0);
    }

    private static List<String> states(final DdlStatus status) {
        return status.nodes().stream().map(OnNode::state).toList();
    }

    @Test
    void statementShowsItsLongestRunAndWhoWaitsOnEachNode() {
        final Map<MemberId, LongDdl> reports = Map.of(
            a.id(), new LongDdl(100, Phase.ENDED, 9_000, "ALTER TABLE t", "", 100, 7, -1, 2),
            b.id(), new LongDdl(100, Phase.BLOCKING, 3_000, "ALTER TABLE t", "it is partitioned", -1, 0, -1, 0),
            c.id(), new LongDdl(100, Phase.OPEN, 8_000, "ALTER TABLE t", "", -1, 0, 121, 1));
        assertEquals(List.of(new DdlStatus(100, "ALTER TABLE t", "2026-03-01T12:00:02Z", 8_000, List.of(
            new OnNode("a", "ended", 9_000, "", 7, 2, -1),
            new OnNode("b", "blocking", 3_000, "it is partitioned", -1, 0, -1),
            new OnNode("c", "passing", 8_000, "", -1, 1, 121)))), DdlStatus.of(List.of(a, b, c), reports, NOW));
    }

    @Test
    void statementThatHasEndedEverywhereIsNotShown() {
        assertEquals(List.of(), DdlStatus.of(List.of(a, b), Map.of(a.id(), ddl(100, Phase.ENDED, 900)), NOW));
    }

    @Test
    void nodeWithoutAReportIsJudgedByItsPositionAndAnArbitratorIsLeftOut() {
        final MemberState arbitrator = member(new MemberId(0, 4), new UUID(0, 4), "arbitrator", -1);
        final List<DdlStatus> all = DdlStatus.of(List.of(a, b, c, arbitrator), Map.of(a.id(), ddl(100, Phase.REPEATED, 900)), NOW);
        assertEquals(List.of("repeating", "pending", "ended"), states(all.getFirst()));
    }

    @Test
    void statementsOfNodesThatAreApartComeInTheirOrder() {
        final Map<MemberId, LongDdl> reports = Map.of(a.id(), ddl(110, Phase.OPEN, 300), c.id(), ddl(100, Phase.OPEN, 9_000));
        final List<DdlStatus> all = DdlStatus.of(List.of(a, c), reports, NOW);
        assertEquals(List.of(100L, 110L), all.stream().map(DdlStatus::seqno).toList());
        assertEquals(List.of(List.of("ended", "passing"), List.of("passing", "pending")), all.stream().map(DdlStatusTest::states).toList());
    }
}
