// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.conflict;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A copy of what a committed write set tells of its tables, which another thread than the engine's may read.
 *
 * @param tables those that it has changed by its keys; null: that cannot be told.
 * @param events its binlog events; null: they are not all here, or are no row events.
 * @param suspects tables of which only the events tell whether it has changed them, since a new row of MySQL's may have no key.
 */
public record CommittedWriteSet(long seqno, @Nullable List<Name> tables, byte @Nullable [] events, List<Name> suspects) {
    public CommittedWriteSet(final long seqno, final @Nullable List<Name> tables, final byte @Nullable [] events) {
        this(seqno, tables, events, List.of());
    }

    /** A table, as the keys spell it. */
    public record Name(String schema, String table) {
    }
}
