// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import io.carillon.group.EntryKind;
import io.carillon.group.LogEntry;

/** A copy of a VIEW entry, which may stay in force after the log has lost it. */
public final class LoggedView {
    final long seqno;
    final long index;
    final long epoch;
    final byte[] payload;

    LoggedView(final long seqno, final long index, final long epoch, final byte[] payload) {
        this.seqno = seqno;
        this.index = index;
        this.epoch = epoch;
        this.payload = payload;
    }

    public static LoggedView of(final LogEntry entry) {
        final byte[] payload = new byte[entry.payload.capacity()];
        entry.payload.getBytes(0, payload);
        return new LoggedView(entry.seqno, entry.index, entry.epoch, payload);
    }

    /** The entry, without its origin. */
    public LogEntry entry() {
        final LogEntry entry = new LogEntry();
        entry.kind = EntryKind.VIEW;
        entry.seqno = seqno;
        entry.index = index;
        entry.epoch = epoch;
        entry.payload.wrap(payload);
        return entry;
    }
}
