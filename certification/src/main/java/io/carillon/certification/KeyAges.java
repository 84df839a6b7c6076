// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification;

import java.util.Arrays;

/**
 * Which keys the write sets in the window have, oldest first, so that they can leave the index again.
 *
 * <p>The floor moves at once, by counting; the keys below it are handed out a few at a time, so that the end of a large
 * write set's time is no pause.
 */
final class KeyAges {
    private static final int CHUNK_BITS = 13;
    private static final int CHUNK_KEYS = 1 << CHUNK_BITS;
    private static final int STEP_CHUNKS = 16;

    private final int[] counts;
    /** A ring of the chunks from {@link #head} to {@link #reserved}. One array would grow by 32 MB at once, while the peers wait. */
    private long[][] chunks = new long[1][];
    private final SpareArrays spares = new SpareArrays();
    private long reserved;
    /**
     * Positions in the endless row of all keys: of the oldest not handed out, of the oldest above the floor, of the
     * next.
     */
    private long head;
    private long live;
    private long tail;

    /** For {@code window} seqnos, a power of two. */
    KeyAges(final int window) {
        counts = new int[2 * window];
    }

    /** The write set at {@code seqno} brings {@code count} keys, which {@link #add} names. */
    void begin(final long seqno, final int count) {
        counts[slot(seqno)] = count;
    }

    /** Makes room for {@code count} more keys. Returns false if more steps are needed. */
    boolean reserve(final int count) {
        for (int added = 0; reserved < tail + count; added++) {
            if (added == STEP_CHUNKS) {
                return false;
            }
            if ((reserved >> CHUNK_BITS) - (head >> CHUNK_BITS) == chunks.length) {
                growRing();
            }
            chunks[chunkOf(reserved, chunks)] = spares.take(CHUNK_KEYS);
            reserved += CHUNK_KEYS;
        }
        return true;
    }

    void add(final long hash) {
        set(0, hash);
        tail++;
    }

    /**
     * Sets the key {@code number} behind those added; {@link #addSet} adds it. Different numbers may be set by
     * different threads.
     */
    void set(final int number, final long hash) {
        chunks[chunkOf(tail + number, chunks)][(int) (tail + number) & CHUNK_KEYS - 1] = hash;
    }

    void addSet(final int count) {
        tail += count;
    }

    /** The entry at {@code seqno} has no keys in the index. */
    void skip(final long seqno) {
        counts[slot(seqno)] = 0;
    }

    /** The floor passes {@code seqno}. */
    void pass(final long seqno) {
        live += counts[slot(seqno)];
    }

    /** Keys above the floor. */
    long liveCount() {
        return tail - live;
    }

    /** Keys not handed out. */
    long count() {
        return tail - head;
    }

    boolean hasPassed() {
        return head < live;
    }

    /** The oldest key below the floor, handed out once. */
    long takePassed() {
        final int chunk = chunkOf(head, chunks);
        final int offset = (int) head++ & CHUNK_KEYS - 1;
        final long hash = chunks[chunk][offset];
        if (offset == CHUNK_KEYS - 1) {
            spares.give(chunks[chunk]);
            chunks[chunk] = null;
        }
        return hash;
    }

    void clear() {
        Arrays.fill(counts, 0);
        Arrays.fill(chunks, null);
        reserved = 0;
        head = 0;
        live = 0;
        tail = 0;
    }

    private int slot(final long seqno) {
        return (int) seqno & counts.length - 1;
    }

    private static int chunkOf(final long position, final long[][] ring) {
        return (int) (position >> CHUNK_BITS) & ring.length - 1;
    }

    private void growRing() {
        final long[][] grown = new long[2 * chunks.length][];
        for (long position = head; position < reserved; position += CHUNK_KEYS) {
            grown[chunkOf(position, grown)] = chunks[chunkOf(position, chunks)];
        }
        chunks = grown;
    }
}
