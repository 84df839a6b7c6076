// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sst;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.MemberId;
import io.carillon.wsrep.NodeState;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SegmentDonorChoiceTest {
    private static final MemberId JOINER = new MemberId(0, 9);

    private record Candidate(MemberId id, UUID session, String name, int segment, NodeState state, boolean hasServer, boolean hasData,
        int desyncCount, long released, int writeRate, long asOf) implements TransferMember {
        @Override
        public boolean isStockMySql() {
            return name.startsWith("mysql");
        }

        @Override
        public boolean runsDdl() {
            return name.startsWith("altering");
        }
    }

    private final SegmentDonorChoice choice = new SegmentDonorChoice();

    private static Candidate member(final long id, final String name, final NodeState state, final int segment, final long released) {
        return member(id, name, state, segment, released, 0);
    }

    private static Candidate member(final long id, final String name, final NodeState state, final int segment, final long released,
        final int writeRate) {
        return new Candidate(new MemberId(0, id), new UUID(1, id), name, segment, state, true,
            state == NodeState.JOINED || state == NodeState.SYNCED || state == NodeState.DONOR, 0, released, writeRate, 0);
    }

    private static Candidate joiner(final int segment) {
        return member(9, "j", NodeState.JOINER, segment, -1);
    }

    private String choose(final String donors, final Candidate... members) {
        final MemberId chosen = choice.choose(List.of(members), JOINER, donors);
        return Arrays.stream(members).filter(one -> one.id().equals(chosen)).map(Candidate::name).findFirst().orElse(null);
    }

    @Test
    void namesComeFirstInTheirOrder() {
        final Candidate a = member(1, "a", NodeState.SYNCED, 0, 9);
        final Candidate b = member(2, "b", NodeState.SYNCED, 0, 5);
        assertEquals("b", choose("b,a", a, b, joiner(0)));
        assertEquals("a", choose("nobody,a", a, b, joiner(0)));
    }

    @Test
    void aDonorIsOfTheJoinersKind() {
        final Candidate mysql = member(1, "mysql", NodeState.SYNCED, 0, 9);
        final Candidate mariadb = member(2, "mariadb", NodeState.SYNCED, 0, 9);
        assertEquals("mariadb", choose("mysql,", mysql, mariadb, joiner(0)));
        assertEquals("mysql", choose("", mysql, mariadb, member(9, "mysql-joiner", NodeState.JOINER, 0, -1)));
        assertEquals(List.of(true, false), List.of(choice.isHopeless(List.of(mysql, joiner(0)), JOINER, ""),
            choice.isHopeless(List.of(mysql, mariadb, joiner(0)), JOINER, "")));
    }

    @Test
    void onlyATrailingCommaAllowsOthers() {
        final Candidate a = member(1, "a", NodeState.DONOR, 0, 9);
        final Candidate b = member(2, "b", NodeState.SYNCED, 0, 5);
        assertNull(choose("a", a, b, joiner(0)));
        assertEquals("b", choose("a,", a, b, joiner(0)));
    }

    /** Galera's joiner ends, too. One that is named and has no data yet will have it. */
    @Test
    void thereIsNoHopeWhereNobodyNamedIsThere() {
        final Candidate a = member(1, "a", NodeState.JOINER, 0, 9);
        final List<Candidate> members = List.of(a, member(2, "b", NodeState.SYNCED, 0, 5), joiner(0));
        assertTrue(choice.isHopeless(members, JOINER, "c"));
        assertTrue(choice.isHopeless(members, JOINER, " c, j"), "nor does it give one to itself");
        assertFalse(choice.isHopeless(members, JOINER, "c,a"));
        assertFalse(choice.isHopeless(members, JOINER, "c,"));
        assertFalse(choice.isHopeless(members, JOINER, ""));
    }

    @Test
    void theSegmentGoesBeforeTheProgress() {
        final Candidate far = member(1, "far", NodeState.SYNCED, 0, 90);
        final Candidate near = member(2, "near", NodeState.SYNCED, 1, 5);
        assertEquals("near", choose("", far, near, joiner(1)));
        assertEquals("far", choose("", far, near, joiner(2)));
    }

    @Test
    void longDdlCountsAfterNamesAndSegmentsAndBeforeWrites() {
        final Candidate altering = member(1, "altering", NodeState.SYNCED, 0, 900, 0);
        final Candidate busy = member(2, "busy", NodeState.SYNCED, 0, 800, 5000);
        final Candidate far = member(3, "far", NodeState.SYNCED, 1, 900, 0);
        assertEquals("busy", choose("", altering, busy, joiner(0)));
        assertEquals("busy", choose("", busy, altering, joiner(0)));
        assertEquals("altering", choose("", far, altering, joiner(0)));
        assertEquals("altering", choose("altering,busy", altering, busy, joiner(0)));
    }

    @Test
    void nobodyWhoIsNotSynced() {
        assertNull(choose("", member(1, "a", NodeState.JOINED, 0, 9), member(2, "b", NodeState.JOINER, 0, 9), joiner(0)));
    }

    @Test
    void whoWritesLittleGoesBeforeWhoWritesMuchButNotBeforeTheSegment() {
        final Candidate busy = member(1, "busy", NodeState.SYNCED, 0, 900, 5000);
        final Candidate idle = member(2, "idle", NodeState.SYNCED, 0, 800, 0);
        final Candidate far = member(3, "far", NodeState.SYNCED, 1, 900, 0);
        assertEquals("idle", choose("", busy, idle, far, joiner(0)));
        assertEquals("busy", choose("", busy, far, joiner(0)));
        assertEquals("busy", choose("busy,idle", busy, idle, joiner(0)));
        final Candidate alike = member(4, "alike", NodeState.SYNCED, 0, 950, 6000);
        assertEquals("alike", choose("", busy, alike, joiner(0)));
    }
}
