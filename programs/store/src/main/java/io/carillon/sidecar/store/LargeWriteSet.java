// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import io.carillon.wsrep.ReplicationEngine;
import io.carillon.wsrep.WriteSetLayout;
import org.agrona.DirectBuffer;

/**
 * A write set that travels in pieces: knows what is not sent yet.
 *
 * <p><b>Threading:</b> the engine's thread.
 */
final class LargeWriteSet {
    /** Pieces that are on their way at once. */
    private static final int AHEAD = 8;

    private final long call;
    private final DirectBuffer writeSet;
    private final int length;
    private final DirectBuffer header;
    private int sent = WriteSetLayout.HEADER_LENGTH;
    private int number;
    private boolean stopped;

    /** {@code writeSet} has {@code length} bytes, of which those behind the header go in pieces; {@code header} closes them. */
    LargeWriteSet(final long call, final DirectBuffer writeSet, final int length, final DirectBuffer header) {
        this.call = call;
        this.writeSet = writeSet;
        this.length = length;
        this.header = header;
    }

    void begin(final ReplicationEngine engine) {
        for (int ahead = 0; ahead < AHEAD; ahead++) {
            next(engine);
        }
    }

    /** One of its pieces was rejected, perhaps while it was being sent: nothing more goes. */
    void stop() {
        stopped = true;
    }

    /** Sends one more piece, if there is one; behind the last one the header. */
    void next(final ReplicationEngine engine) {
        if (stopped || sent == length) {
            return;
        }
        final int piece = Math.min(StoreTransaction.PIECE_LENGTH, length - sent);
        engine.fragment(call, number++, writeSet, sent, piece);
        sent += piece;
        if (sent == length && !stopped) {
            engine.submit(call, header, 0, WriteSetLayout.HEADER_LENGTH);
        }
    }
}
