// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import static io.carillon.wsrep.WriteSetLayout.ANY_KEY;
import static io.carillon.wsrep.WriteSetLayout.HEADER_LENGTH;
import static io.carillon.wsrep.WriteSetLayout.KEY_COUNT_OFFSET;
import static io.carillon.wsrep.WriteSetLayout.KEY_HASH_OFFSET;
import static io.carillon.wsrep.WriteSetLayout.KEY_LENGTH;
import static io.carillon.wsrep.WriteSetLayout.LAST_SEEN_OFFSET;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.carillon.certification.TestProbe;
import io.carillon.group.simulator.Xoshiro256;
import io.carillon.wsrep.KeyType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;

/** How often the clients of a run read under leases, take named locks and send probes. It has its own random numbers. */
final class OneServerWorkload {
    /** The runs whose seeds are older than leases and named locks. */
    static final OneServerWorkload NONE = new OneServerWorkload(Xoshiro256.stream(0, "unused"), 0, 0, 1);

    private static final long MS = 1_000_000L;

    private final Xoshiro256 random;
    private final long readEveryNs;
    private final long lockStepNs;
    private final int haste;
    private final Map<Long, TestProbe> probes = new HashMap<>();

    private OneServerWorkload(final Xoshiro256 random, final long readEveryNs, final long lockStepNs, final int haste) {
        this.haste = haste;
        this.random = random;
        this.readEveryNs = readEveryNs;
        this.lockStepNs = lockStepNs;
    }

    static OneServerWorkload draw(final long seed) {
        final Xoshiro256 random = Xoshiro256.stream(seed, "one server");
        return new OneServerWorkload(random, random.spread(8 * MS, 200 * MS), random.spread(5 * MS, 300 * MS), 1 + random.below(5));
    }

    boolean happens() {
        return readEveryNs > 0;
    }

    int haste() {
        return haste;
    }

    Xoshiro256 random() {
        return random;
    }

    /** Until a server's next read. */
    long nextReadNs() {
        return random.exponential(readEveryNs);
    }

    /** Returns the write set of {@code call}, now and then with a probe for one of its keys, or for any. */
    byte[] withProbe(final long call, final byte[] writeSet) {
        if (!happens() || random.chance(0.8)) {
            return writeSet;
        }
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[writeSet.length + KEY_LENGTH]);
        bytes.putBytes(0, writeSet, 0, HEADER_LENGTH);
        bytes.putBytes(HEADER_LENGTH + KEY_LENGTH, writeSet, HEADER_LENGTH, writeSet.length - HEADER_LENGTH);
        final int count = bytes.getInt(KEY_COUNT_OFFSET, LITTLE_ENDIAN);
        bytes.putInt(KEY_COUNT_OFFSET, count + 1, LITTLE_ENDIAN);
        final long key = bytes.getLong(HEADER_LENGTH + (1 + random.below(count)) * KEY_LENGTH + KEY_HASH_OFFSET, LITTLE_ENDIAN);
        final long since = Math.max(0, bytes.getLong(LAST_SEEN_OFFSET, LITTLE_ENDIAN) - random.below(8));
        final TestProbe probe = new TestProbe(random.chance(0.1) ? ANY_KEY : key, since, KeyType.of(random.below(4)), random.chance(0.2),
            random.chance(0.3));
        probe.put(bytes, HEADER_LENGTH);
        probes.put(call, probe);
        return bytes.byteArray();
    }

    /** The probes that the write set of {@code call} has before its keys. */
    List<TestProbe> probesOf(final long call) {
        return probes.containsKey(call) ? List.of(probes.get(call)) : List.of();
    }

    /** Until a server acts on its sidecar's word that the named locks are lost. */
    long nextLateNs() {
        return random.spread(MS / 100, 3_000 * MS);
    }

    /** Until the next step of a client that uses a named lock. */
    long nextLockStepNs() {
        return random.exponential(lockStepNs);
    }
}
