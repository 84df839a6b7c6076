// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.wsrep.WriteSetFlags;
import io.carillon.wsrep.WriteSetLayout;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** No size of a write set makes one step of its certification long. */
final class CertifierStepsTest {
    private static final int BLOCK_KEYS = 10_000;

    /** Rows with consecutive numbers. Like the log, it spoils the last block between two steps. */
    private static final class NumberedRows implements KeySource {
        private final UnsafeBuffer bytes = new UnsafeBuffer(new byte[BLOCK_KEYS * WriteSetLayout.KEY_LENGTH]);
        private final long first;
        private final int count;
        private int at;
        private int readInStep;

        NumberedRows(final long first, final int count) {
            this.first = first;
            this.count = count;
        }

        @Override
        public void rewind() {
            at = 0;
        }

        @Override
        public boolean next(final KeyBlock into) {
            into.count = Math.min(BLOCK_KEYS, count - at);
            into.buffer.wrap(bytes);
            for (int offset = 0; offset < into.count * WriteSetLayout.KEY_LENGTH; offset += WriteSetLayout.KEY_LENGTH) {
                bytes.putLong(offset + WriteSetLayout.KEY_HASH_OFFSET, (first + at++) * 0x9E3779B97F4A7C15L, LITTLE_ENDIAN);
                bytes.putInt(offset + WriteSetLayout.KEY_META_OFFSET, 3 << WriteSetLayout.KEY_DEPTH_SHIFT | Reference.EXCLUSIVE,
                    LITTLE_ENDIAN);
            }
            readInStep += into.count;
            return into.count > 0;
        }

        void endStep() {
            assertTrue(readInStep <= 3 * KeyIndex.STEP_KEYS, "one step has read " + readInStep + " keys");
            readInStep = 0;
            bytes.setMemory(0, bytes.capacity(), (byte) 0);
        }
    }

    private final Certifier certifier = new Certifier(CertifierConfig.DEFAULT);
    private final Verdict verdict = new Verdict();

    @AfterEach
    void close() {
        certifier.close();
    }

    /** Each write set has an origin of its own. */
    private void start(final NumberedRows rows, final long lastSeen) {
        final WriteSetBuilder builder = new WriteSetBuilder().begin(WriteSetFlags.TRX_START | WriteSetFlags.TRX_END).lastSeen(lastSeen);
        builder.build();
        final UnsafeBuffer header = new UnsafeBuffer(builder.buffer(), 0, WriteSetLayout.HEADER_LENGTH);
        header.putInt(WriteSetLayout.KEY_COUNT_OFFSET, rows.count, LITTLE_ENDIAN);
        final WriteSetFlyweight writeSet = new WriteSetFlyweight();
        writeSet.wrap(header, 0, WriteSetLayout.HEADER_LENGTH);
        final long seqno = certifier.position() + 1;
        certifier.start(seqno, 1, seqno, writeSet, rows, false, verdict);
    }

    private boolean commits(final NumberedRows rows, final long lastSeen) {
        start(rows, lastSeen);
        for (boolean isDone = false; !isDone; rows.endStep()) {
            assertEquals(certifier.position() - 1, certifier.verdicts().position());
            final long before = certifier.indexSize();
            isDone = certifier.step();
            assertTrue(Math.abs(certifier.indexSize() - before) <= 2 * KeyIndex.STEP_KEYS, "one step has changed much of the index");
        }
        return verdict.commits();
    }

    @Test
    @Tag("full")
    void fullIndexChangesLittleInEachStep() {
        final int count = 1_000_000;
        for (long round = 0; round < 4; round++) {
            assertTrue(commits(new NumberedRows(round * count, count), round));
        }
        assertEquals(2L * count, certifier.indexSize());
        assertFalse(commits(new NumberedRows(4L * count - 1, 1), 3));
    }

    @Test
    void conflictIsFoundInABlockThatTwoBatchesShare() {
        assertTrue(commits(new NumberedRows(LargeKeySet.BATCH_MAX + 1, 1), 0));
        assertFalse(commits(new NumberedRows(0, 3 * LargeKeySet.BATCH_MAX), 0));
        assertEquals(1, verdict.conflictSeqno);
    }

    @Test
    void resetEndsACertificationThatHasBegun() {
        start(new NumberedRows(0, 100_000), 0);
        while (certifier.indexSize() == 0) {
            assertFalse(certifier.step());
        }
        certifier.reset(0);
        assertTrue(commits(new NumberedRows(0, 50_000), 0));
        assertEquals(50_000, certifier.indexSize());
    }
}
