// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.carillon.group.MemberId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A second process comes with the id of a linked member. */
final class CloneDetectorTest {
    private static final long SECOND = 1_000_000_000L;

    private final CloneDetector detector = new CloneDetector();

    private @Nullable LinkRefusal judge(final int second, final int answeredAt) {
        return detector.judge(second * SECOND, new MemberId(0, 3), 77, answeredAt * SECOND);
    }

    @Test
    void itIsACloneIfTheMemberAnswersAfterItHasCome() {
        assertEquals(LinkRefusal.UNDECIDED, judge(100, 99));
        assertEquals(LinkRefusal.CLONE, judge(102, 101));
    }

    @Test
    void itIsTheMemberAtANewAddressIfTheOldLinkStaysSilent() {
        assertEquals(LinkRefusal.UNDECIDED, judge(100, 99));
        assertEquals(LinkRefusal.UNDECIDED, judge(104, 99));
        assertNull(judge(105, 99));
    }

    @Test
    void theMemberIsAskedEvenIfThisNodeWasPaused() {
        assertEquals(LinkRefusal.UNDECIDED, judge(280, 99));
        assertEquals(LinkRefusal.CLONE, judge(283, 282));
    }
}
