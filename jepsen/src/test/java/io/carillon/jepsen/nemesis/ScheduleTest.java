// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.nemesis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.jepsen.cluster.Cluster;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ScheduleTest {
    private static final List<Fault> SOME = List.of(Fault.KILL, Fault.PAUSE, Fault.PARTITION, Fault.BRIDGE);

    @Test
    void aSeedGivesTheSameScheduleAndItsTextToo() {
        final String text = Schedule.compose(new Random(7), SOME, 3, 60_000, false).toString();
        assertEquals(text, Schedule.compose(new Random(7), SOME, 3, 60_000, false).toString());
        assertEquals(text, Schedule.parse(text).toString());
        assertNotEquals(text, Schedule.compose(new Random(8), SOME, 3, 60_000, false).toString());
        assertTrue(text.lines().count() > 5, text);
    }

    @Test
    void longDdlHasARowOfItsOwnAndShiftsNoOtherFault() {
        final Schedule both = Schedule.compose(new Random(7), List.of(Fault.KILL, Fault.LONG_DDL, Fault.PAUSE), 3, 60_000, false);
        assertTrue(both.ddlEvents().size() > 5, both::toString);
        assertEquals(Schedule.compose(new Random(7), List.of(Fault.KILL, Fault.PAUSE), 3, 60_000, false).toString().lines().toList(),
            both.toString().lines().filter(line -> !line.contains("long-ddl")).toList());
        assertEquals(both.ddlEvents(), Schedule.parse(both.toString()).ddlEvents());
    }

    @Test
    void aNetworkIsNeverCutAroundEverybody() {
        final String text = Schedule.compose(new Random(1), List.of(Fault.PARTITION), 3, 10_000_000, false).toString();
        assertTrue(text.lines().count() > 500);
        assertTrue(text.lines().noneMatch(line -> line.contains("n1 n2 n3")), text);
        assertTrue(Schedule.compose(new Random(1), List.of(Fault.KILL), 3, 1_000_000, false).toString().contains("n1 n2 n3"));
    }

    @Test
    void aMinorityIsLessThanHalfUnlessAFaultNeedsMore() {
        final Schedule all = Schedule.parse("1-2 ms kill n1 n2 n3\n".repeat(100) + "3-4 ms bridge n1 n2");
        assertEquals(List.of("1-2 ms kill n1", "1-2 ms kill n2", "1-2 ms kill n3", "3-4 ms bridge n1 n2"),
            all.onMinority(new Random(1), 4).toString().lines().distinct().sorted().toList());
        assertEquals(List.of("1-2 ms kill n1 n2", "1-2 ms kill n1 n3", "1-2 ms kill n2 n3", "3-4 ms bridge n1 n2"),
            all.onMinority(new Random(1), 5).toString().lines().distinct().sorted().toList());
    }

    @Test
    void inTurnNoFaultBeginsBeforeTheLastOneIsHealed() throws InterruptedException {
        final Cluster inert = (Cluster)Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Cluster.class},
            (proxy, method, arguments) -> null);
        final List<String> seen = new ArrayList<>();
        Schedule.parse("1-3 ms pause n2\n0-2 ms pause n1\n4-5 ms pause n3").playInTurn(inert, (what, who) -> seen.add(what + " " + who),
            () -> seen.add("healed") && !seen.contains("pause n2"));
        assertEquals(List.of("pause n1", "end-pause n1", "healed", "pause n2", "end-pause n2", "healed"), seen);
    }

    @Test
    void whatIsNoEventIsNamed() {
        assertEquals("'at once kill n1' is no event of a schedule, such as '2000-5000 ms kill n1 n3'",
            assertThrows(IllegalStateException.class, () -> Schedule.parse("at once kill n1")).getMessage());
        assertTrue(assertThrows(IllegalStateException.class, () -> Schedule.parse("1-2 ms flood n1")).getMessage()
            .startsWith("there is no fault 'flood', but kill, "));
    }
}
