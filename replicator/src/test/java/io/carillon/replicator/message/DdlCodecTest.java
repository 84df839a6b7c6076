// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.carillon.wsrep.LongDdl;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The messages about long DDL on their way through the order. */
final class DdlCodecTest {
    /** After the protocol, the type, the view and the seqno. */
    private static final int PHASE_OFFSET = 1 + 1 + 8 + 8;

    private final ControlCodec codec = new ControlCodec();

    private static Control report(final LongDdl.Phase phase, final String statement) {
        return new Control.Ddl(11, new LongDdl(12, phase, 13, statement, "it has a trigger", 14, 15, 16, 17));
    }

    private byte[] encode(final Control control) {
        return codec.encode(control).copy();
    }

    private Control decode(final int protocol, final byte[] bytes) {
        return codec.decode(protocol, new UnsafeBuffer(bytes), 0, bytes.length);
    }

    @ParameterizedTest
    @EnumSource(LongDdl.Phase.class)
    void reportKeepsEveryField(final LongDdl.Phase phase) {
        final Control report = report(phase, "ALTER TABLE `bücher`");
        assertEquals(report, decode(4, encode(report)));
    }

    @Test
    void releaseKeepsItsSeqno() {
        assertEquals(new Control.DdlRelease(1L << 40), decode(4, encode(new Control.DdlRelease(1L << 40))));
    }

    @Test
    void messagesHaveNoEffectInAViewOfProtocol3() {
        assertNull(decode(3, encode(report(LongDdl.Phase.OPEN, ""))));
        assertNull(decode(3, encode(new Control.DdlRelease(12))));
    }

    @Test
    void reportWithAnUnknownPhaseIsIgnored() {
        final byte[] bytes = encode(report(LongDdl.Phase.REPEATED, ""));
        assertEquals(3, bytes[PHASE_OFFSET]++);
        assertNull(decode(4, bytes));
    }

    @Test
    void statementHasALimit() {
        final Control longest = report(LongDdl.Phase.OPEN, "x".repeat(LongDdl.TEXT_MAX));
        assertEquals(longest, decode(4, encode(longest)));
        assertNull(decode(4, encode(report(LongDdl.Phase.OPEN, "x".repeat(LongDdl.TEXT_MAX + 1)))));
    }
}
