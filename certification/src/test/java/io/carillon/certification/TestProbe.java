// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification;

import static io.carillon.wsrep.WriteSetLayout.KEY_HASH_OFFSET;
import static io.carillon.wsrep.WriteSetLayout.KEY_META_OFFSET;
import static io.carillon.wsrep.WriteSetLayout.KEY_QUESTION_OFFSET;
import static io.carillon.wsrep.WriteSetLayout.NO_TABLE;
import static io.carillon.wsrep.WriteSetLayout.PROBE;
import static io.carillon.wsrep.WriteSetLayout.PROBE_COUNTS_OWN;
import static io.carillon.wsrep.WriteSetLayout.PROBE_IS_FINAL;
import static io.carillon.wsrep.WriteSetLayout.PROBE_SEQNO_MASK;
import static io.carillon.wsrep.WriteSetLayout.PROBE_TYPE_SHIFT;
import static io.carillon.wsrep.WriteSetLayout.keyMeta;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.carillon.wsrep.KeyType;
import org.agrona.MutableDirectBuffer;

/** Asks whether a write set has committed after {@code since} that has the key {@code hash} with the type {@code weakest} or above. */
public record TestProbe(long hash, long since, KeyType weakest, boolean countsOwn, boolean isFinal) {
    /** Writes it as the provider does. */
    public void put(final MutableDirectBuffer bytes, final int at) {
        bytes.putLong(at + KEY_HASH_OFFSET, hash, LITTLE_ENDIAN);
        bytes.putInt(at + KEY_META_OFFSET, keyMeta(KeyType.SHARED, 3, NO_TABLE), LITTLE_ENDIAN);
        bytes.putInt(at + KEY_QUESTION_OFFSET, PROBE | (int) (since & PROBE_SEQNO_MASK) | weakest.code() << PROBE_TYPE_SHIFT
            | (countsOwn ? PROBE_COUNTS_OWN : 0) | (isFinal ? PROBE_IS_FINAL : 0), LITTLE_ENDIAN);
    }
}
