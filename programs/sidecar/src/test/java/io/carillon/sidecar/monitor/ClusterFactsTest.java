// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClusterFactsTest {
    @Test
    void equalMembersSurviveTheFailureOfLessThanHalf() {
        assertEquals(List.of(0, 0, 1, 1, 2, 2, 3), IntStream.rangeClosed(1, 7)
            .mapToObj(size -> ClusterFacts.failuresWithMajority(Collections.nCopies(size, 1), size)).toList());
    }

    @Test
    void theHeaviestMemberMayBeTheOneThatFails() {
        assertEquals(0, ClusterFacts.failuresWithMajority(List.of(1, 2, 1), 4));
        assertEquals(1, ClusterFacts.failuresWithMajority(List.of(1, 2, 1, 1), 5));
    }

    @Test
    void aJoinerWithoutAVoteAddsNothing() {
        assertEquals(0, ClusterFacts.failuresWithMajority(List.of(1, 1, 0), 2));
    }

    @Test
    void aSilentMemberStillCountsAgainstTheMajority() {
        assertEquals(0, ClusterFacts.failuresWithMajority(List.of(1, 1), 3));
        assertEquals(1, ClusterFacts.failuresWithMajority(List.of(1, 1, 1, 1), 5));
    }
}
