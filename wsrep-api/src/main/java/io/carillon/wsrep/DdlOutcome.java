// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

/**
 * What the DDL statement {@code seqno} did on one server.
 *
 * @param bytes what the applications compare. The engine does not read them. Empty: there is nothing to compare.
 */
public record DdlOutcome(long seqno, boolean hasFailed, byte[] bytes) {
    /** In bytes. */
    public static final int LENGTH_MAX = 4096;

    /** The outcome of a statement in which release 1.0.0 has taken part. */
    public static DdlOutcome unknown(final long seqno) {
        return new DdlOutcome(seqno, false, new byte[0]);
    }

    public boolean isKnown() {
        return bytes.length > 0;
    }
}
