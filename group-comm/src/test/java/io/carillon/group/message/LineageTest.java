// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.carillon.group.MemberId;
import io.carillon.group.RingMember;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class LineageTest {
    private static final Lineage FOUNDED = Lineage.unknownThrough(0).with(restart(1, 1, 11));

    private static Lineage.Restart restart(final long epoch, final long seqno, final long stamp) {
        return new Lineage.Restart(epoch, seqno, stamp, Lineage.Cause.RETURN);
    }

    private static List<RingMember> voters(final int... numbers) {
        return Arrays.stream(numbers).mapToObj(number -> new RingMember(new MemberId(0, number), "n" + number, 1, new byte[0])).toList();
    }

    private static List<String> formerNames(final Lineage lineage) {
        return lineage.formerVoters().stream().map(Lineage.FormerVoter::name).toList();
    }

    @Test
    void twoRestartsWithTheSameNumbersAreTwoHistories() {
        final Lineage one = FOUNDED.with(restart(5, 101, 22));
        final Lineage other = FOUNDED.with(restart(5, 101, 33));
        final EpochTable table = new EpochTable(List.of(new EpochTable.Run(1, 1, 100), new EpochTable.Run(5, 101, 160)));
        assertEquals(100, one.forkSeqno(other));
        assertEquals(100, table.common(one, table, other));
        assertEquals(Lineage.NO_FORK, one.forkSeqno(one));
        assertEquals(160, table.common(one, table, one));
    }

    @Test
    void aForgottenRestartIsNoFork() {
        Lineage later = FOUNDED;
        for (int nth = 2; nth < 2 + Lineage.RESTARTS_MAX; nth++) {
            later = later.with(restart(nth, 100L * nth, nth));
        }
        assertEquals(Lineage.RESTARTS_MAX, later.restarts().size());
        assertNull(FOUNDED.firstMissingIn(later));
        assertEquals(199, FOUNDED.forkSeqno(later));
    }

    @Test
    void aFormerVoterIsListedUntilItReturnsOrIsReplaced() {
        final Lineage alone = FOUNDED.following(voters(1, 2, 3), voters(1, 2)).following(voters(1, 2), voters(1));
        assertEquals(List.of("n3", "n2"), formerNames(alone));
        assertEquals(List.of("n3"), formerNames(alone.following(voters(1), voters(1, 2))));
        assertEquals(List.of("n2"), formerNames(alone.following(voters(1), voters(1, 4))));
    }

    @Test
    void aConfigurationKeepsItsLineageAndOneOfAnOlderVersionHasNone() {
        for (final Lineage lineage : Arrays.asList(FOUNDED.following(voters(1, 2), voters(1)), null)) {
            final byte[] bytes =
                ConfigurationCodec.encode(new Configuration(7, 9, new UUID(1, 2), 3, 1, "why", voters(1), List.of(), List.of(), lineage));
            final Configuration read = ConfigurationCodec.decode(7, 9, new UnsafeBuffer(bytes), 0, bytes.length);
            assertEquals(lineage == null ? Lineage.unknownThrough(7) : lineage, read.knownLineage());
        }
    }
}
