// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.carillon.wsrep.WriteSetFlags;
import io.carillon.wsrep.WriteSetLayout;
import org.agrona.collections.LongArrayList;

/**
 * Parts the keys of a write set into its probes and the rest (docs/internals/locks.md). A probe asks whether a write set with a certain key
 * has committed since a certain seqno. It does not enter the index.
 */
final class Probes implements KeySource {
    /** More are ordinary keys, so that testing the probes is a short step. No server sends so many. */
    static final int COUNT_MAX = 1 << 18;

    private final KeyBlock block = new KeyBlock();
    private final LongArrayList hashes = new LongArrayList();
    /** The question in the upper half, and the meta word in the lower one. */
    private final LongArrayList words = new LongArrayList();
    private KeySource keys = KeySource.EMPTY;
    private int unskipped;
    private int notes;

    /** Reads the probes of {@code all}, and returns the other keys. */
    KeySource split(final KeySource all) {
        hashes.clear();
        words.clear();
        notes = 0;
        all.rewind();
        boolean hasMore = true;
        while (hasMore && all.next(block)) {
            hasMore = takeProbes();
        }
        keys = hashes.isEmpty() ? KeySource.EMPTY : all;
        return hashes.isEmpty() ? all : this;
    }

    /** Tells whether the whole block was probes. */
    private boolean takeProbes() {
        for (int i = 0, at = 0; i < block.count; i++, at += WriteSetLayout.KEY_LENGTH) {
            final long word = block.buffer.getLong(at + WriteSetLayout.KEY_META_OFFSET, LITTLE_ENDIAN);
            final int question = (int) (word >>> Integer.SIZE);
            if ((question & WriteSetLayout.PROBE) == 0 || hashes.size() == COUNT_MAX) {
                return false;
            }
            notes |= (question & WriteSetLayout.PROBE_IS_NOTE) != 0 ? question & WriteSetFlags.NOTES : 0;
            hashes.addLong(block.buffer.getLong(at + WriteSetLayout.KEY_HASH_OFFSET, LITTLE_ENDIAN));
            words.addLong(word);
        }
        return true;
    }

    int count() {
        return hashes.size();
    }

    long hash(final int number) {
        return hashes.getLong(number);
    }

    int notes() {
        return notes;
    }

    /**
     * Asks the questions for the write set of {@code origin} at {@code position}, and tells {@code found} what they meet. What lies behind
     * the index is unknown, and so counts as met.
     */
    Verdict.Reason test(final KeyIndex index, final KeySchemes schemes, final long position, final int origin, final KeyProbe found) {
        Verdict.Reason reason = Verdict.Reason.PASSED;
        for (int number = 0; number < count() && reason != Verdict.Reason.KEY_CONFLICT; number++) {
            final int question = (int) (words.getLong(number) >>> Integer.SIZE);
            if ((question & WriteSetLayout.PROBE_IS_NOTE) != 0) {
                continue;
            }
            final long hash = hash(number);
            final long since = position - (position - question & WriteSetLayout.PROBE_SEQNO_MASK);
            final int weakest = question >>> WriteSetLayout.PROBE_TYPE_SHIFT & WriteSetLayout.KEY_TYPE_MASK;
            final boolean countsAll = (question & WriteSetLayout.PROBE_COUNTS_OWN) != 0 || origin == Reference.ISOLATED;
            final int ignored = countsAll ? KeyProbe.NOBODY : origin;
            final long latest = Math.max(index.floor(), hash == WriteSetLayout.ANY_KEY ? schemes.latestOfOthers(ignored)
                : index.partition(KeyIndex.partitionOf(hash)).latestOfOthers(hash, weakest, ignored));
            if (latest > since) {
                reason = (question & WriteSetLayout.PROBE_IS_FINAL) != 0 ? Verdict.Reason.KEY_CONFLICT : Verdict.Reason.OUTDATED;
                found.conflictSeqno = -1;
                found.conflict(Reference.pack(latest, 0), weakest, hash, (int) words.getLong(number), 0);
            }
        }
        return reason;
    }

    @Override
    public void rewind() {
        keys.rewind();
        unskipped = count();
    }

    @Override
    public boolean next(final KeyBlock into) {
        while (keys.next(block)) {
            final int skipped = Math.min(unskipped, block.count);
            unskipped -= skipped;
            if (skipped < block.count) {
                into.count = block.count - skipped;
                into.buffer.wrap(block.buffer, skipped * WriteSetLayout.KEY_LENGTH, into.count * WriteSetLayout.KEY_LENGTH);
                return true;
            }
        }
        return false;
    }
}
