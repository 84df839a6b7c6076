// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.replicator.ReplicationCounts;
import io.carillon.replicator.submission.CommitLatency;
import io.carillon.wsrep.NodeState;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class CurvesTest {
    private static final long SECOND = 1_000_000_000L;

    private static ReplicationCounts commits(final long count) {
        return new ReplicationCounts(NodeState.SYNCED, count, count, count, 0, 0, 0, 0, 0, false, CommitLatency.Histogram.EMPTY);
    }

    private static Curves.Point point(final long timeMs) {
        return new Curves.Point(timeMs, 1, 2, 3, 4, 5, 6, 0.5, 8);
    }

    @Test
    void samplesInQuickSuccessionMakeNoSpikeAndLoseNoCommit() {
        final Curves curves = new Curves();
        curves.add(commits(0), 0, 0);
        curves.add(commits(9), SECOND, 1000);
        curves.add(commits(10), SECOND + 18_000, 1000);
        curves.add(commits(18), 2 * SECOND, 2000);
        assertEquals(List.of(9.0, 9.0), curves.last(10).stream().map(Curves.Point::commits).toList());
    }

    @Test
    void curveOfAKilledMemberStaysForFiveMinutesAndPrecedesThatOfItsNextStart() {
        final Pulses pulses = new Pulses();
        pulses.onPayload("id", Pulses.encode("n3", false, point(77)), 1000, SECOND);
        pulses.forgetOld(300 * SECOND);
        assertEquals(List.of(point(1000)), pulses.curve("n3", List.of(), 0));
        pulses.onPayload("new id", Pulses.encode("n3", false, point(9500)), 9001, 9 * SECOND);
        assertEquals(List.of(point(1500), point(9500)), pulses.curve("n3", List.of(point(9500)), 500));
        pulses.forgetOld(310 * SECOND);
        assertEquals(Set.of(), pulses.names());
    }

    @Test
    void lockCountsOnlyWhileItsPulseIsFresh() {
        final Pulses pulses = new Pulses();
        pulses.onPayload("id", Pulses.encode("n3", true, point(0)), 0, 0);
        pulses.onPayload("id", new byte[] {4, 0}, 0, 0);
        assertEquals(Set.of("id"), pulses.locked(SECOND));
        assertEquals(Set.of(), pulses.locked(4 * SECOND));
    }
}
