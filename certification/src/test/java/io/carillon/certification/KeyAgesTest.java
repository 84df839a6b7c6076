// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import org.junit.jupiter.api.Test;

/** The queue of keys grows in steps, and keeps their order. */
final class KeyAgesTest {
    private static final int WINDOW = 8;

    private final KeyAges ages = new KeyAges(WINDOW);

    private int stepsToReserve(final int count) {
        int steps = 1;
        while (!ages.reserve(count)) {
            steps++;
        }
        return steps;
    }

    @Test
    void stepTakesAboutOneMegabyte() {
        assertEquals(1, stepsToReserve(20_000));
        assertTrue(stepsToReserve(1 << 20) >= Long.BYTES);
    }

    @Test
    void keysLeaveInTheOrderInWhichTheyCame() {
        final Random random = new Random(1);
        long added = 0;
        long taken = 0;
        for (int seqno = 0; seqno < 400; seqno++) {
            final int count = random.nextInt(1 << random.nextInt(1 + seqno / 20));
            stepsToReserve(count);
            ages.begin(seqno, count);
            for (int key = 0; key < count; key++) {
                ages.add(added++);
            }
            if (seqno >= WINDOW) {
                ages.pass(seqno - WINDOW);
            }
            while (ages.hasPassed()) {
                assertEquals(taken++, ages.takePassed());
            }
            assertEquals(added - taken, ages.count());
        }
    }
}
