// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.group.MemberId;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class OtherGroupsTest {
    private static final MemberId A = new MemberId(1, 1);
    private static final MemberId B = new MemberId(2, 2);
    private static final UUID GROUP = new UUID(3, 3);

    private final OtherGroups others = new OtherGroups();

    @Test
    void whoStaysInAnotherGroupIsWarnedOfOnce() {
        others.onMet(100, A, "a", GROUP);
        others.onMet(200, B, "b", GROUP);
        others.onMet(300, A, "a", GROUP); // linked anew: apart since the first time
        assertEquals(100 + OtherGroups.MISTAKE_NS, others.nextDeadlineNs());
        assertEquals(0, others.onTimer(99 + OtherGroups.MISTAKE_NS, member -> true));
        assertEquals(1, others.onTimer(100 + OtherGroups.MISTAKE_NS, member -> true));
        assertEquals(1, others.onTimer(200 + OtherGroups.MISTAKE_NS, member -> true));
        assertEquals(Long.MAX_VALUE, others.nextDeadlineNs());
    }

    @Test
    void whoIsGoneOrHasJoinedIsNot() {
        others.onMet(100, A, "a", GROUP);
        assertEquals(0, others.onTimer(100 + OtherGroups.MISTAKE_NS, member -> false));
        assertEquals(Long.MAX_VALUE, others.nextDeadlineNs());
    }
}
