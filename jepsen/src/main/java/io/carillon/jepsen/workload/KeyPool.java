// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.workload;

import io.carillon.jepsen.history.MicroOp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Keys that are in use. Few at a time, so that clients meet; and each for a limited number of writes, so that lists stay
 * short. Some are chosen far more often than others.
 *
 * <p>Or many, so that clients seldom meet. Then each client often returns to the key that it had last: else hardly any read would follow
 * a write closely enough to be stale.
 */
final class KeyPool {
    private static final int LIVE = 10;
    private static final int GROUP = 2;
    private static final int WRITES_MAX = 256;
    /** One of so many choices is the client's last one again. */
    private static final int RETURNS = 3;

    private final boolean registers;
    private final List<Long> live = new ArrayList<>();
    private final Map<Long, Integer> writes = new HashMap<>();
    private final boolean isSpread;
    /** Place among the live keys, by client: each has random numbers of its own. */
    private final Map<Random, Integer> chosenLast = new HashMap<>();
    private long used;

    /** Keys hold {@code registers}, or else lists; {@code count} is {@link TransactionStyle#keys}. */
    KeyPool(final boolean registers, final int count) {
        this.registers = registers;
        isSpread = count != TransactionStyle.HOT_KEYS;
        for (int nth = 0; nth < (isSpread ? count : LIVE); nth++) {
            live.add(used++);
        }
    }

    /** A key; of few live ones each half as often as the one before. */
    synchronized long any(final Random random) {
        if (isSpread) {
            return live.get(spread(random, live.size()));
        }
        return live.get(Math.min(Integer.numberOfTrailingZeros(random.nextInt() | 1 << LIVE - 1), LIVE - 1));
    }

    /** Two keys that stand side by side. */
    synchronized List<Long> group(final Random random) {
        final int first = (isSpread ? spread(random, live.size() / GROUP) : random.nextInt(LIVE / GROUP)) * GROUP;
        return List.copyOf(live.subList(first, first + GROUP));
    }

    private int spread(final Random random, final int places) {
        return chosenLast.compute(random, (client, last) -> last != null && random.nextInt(RETURNS) == 0 ? last : random.nextInt(places));
    }

    MicroOp read(final long key) {
        return registers ? new MicroOp.ReadRegister(key, null) : new MicroOp.ReadList(key, null);
    }

    /** A write of a value that the key never had. */
    synchronized MicroOp write(final long key) {
        final int value = writes.merge(key, 1, Integer::sum);
        if (value == WRITES_MAX) {
            live.set(live.indexOf(key), used++);
        }
        return registers ? new MicroOp.Write(key, value) : new MicroOp.Append(key, value);
    }

    /** All keys were below it. */
    synchronized long end() {
        return used;
    }
}
