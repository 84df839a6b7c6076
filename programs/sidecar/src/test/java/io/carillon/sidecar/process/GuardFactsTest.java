// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class GuardFactsTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Set<String> MEMBERS = Set.of("a", "b");

    private final GuardFacts a = new GuardFacts();
    private final GuardFacts b = new GuardFacts();
    private final List<byte[]> sentByB = new ArrayList<>();

    private String heardByA(final Set<String> members, final long nowNs) {
        sentByB.forEach(payload -> a.onPayload("b", payload, nowNs));
        sentByB.clear();
        return a.exchange(" time_zone=0", members, nowNs, payload -> { });
    }

    @Test
    void factsAreSentWhenTheyOrTheMembersChangeAndOnceASecond() {
        b.exchange(" time_zone=1", MEMBERS, 0, sentByB::add);
        b.exchange(" time_zone=1", MEMBERS, SECOND / 4, sentByB::add);
        assertEquals(1, sentByB.size());
        b.exchange(" time_zone=2", MEMBERS, SECOND / 2, sentByB::add);
        b.exchange(" time_zone=2", Set.of("a", "b", "c"), SECOND / 2, sentByB::add);
        b.exchange(" time_zone=2", Set.of("a", "b", "c"), 2 * SECOND, sentByB::add);
        assertEquals(4, sentByB.size());
        assertEquals(" time_zone=2\n", heardByA(MEMBERS, 2 * SECOND));
    }

    @Test
    void factsOfAMemberThatHasLeftOrIsSilentAreForgotten() {
        b.exchange(" time_zone=1", MEMBERS, 0, sentByB::add);
        assertEquals("", heardByA(Set.of("a"), 0));
        b.exchange(" time_zone=1", MEMBERS, SECOND, sentByB::add);
        assertEquals(" time_zone=1\n", heardByA(MEMBERS, SECOND));
        assertEquals("", heardByA(MEMBERS, 12 * SECOND));
    }
}
