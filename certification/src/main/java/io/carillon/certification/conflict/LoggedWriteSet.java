// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.conflict;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.carillon.certification.FragmentedWriteSet;
import io.carillon.certification.KeySource;
import io.carillon.certification.Origin;
import io.carillon.certification.WriteSetFlyweight;
import io.carillon.group.EntryKind;
import io.carillon.group.LogEntry;
import io.carillon.group.RingLog;
import io.carillon.wsrep.WriteSetLayout;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A write set that the log holds, read again long after its verdict, whole or in fragments. Reused; engine's thread only; valid until
 * the log changes.
 */
final class LoggedWriteSet {
    /** Entries looked through for the fragments of one, which takes 1 ms: those of 1 GiB, where nobody else writes. */
    private static final int ENTRIES_MAX = 4096;

    private final LogEntry entry = new LogEntry();
    private final Origin origin = new Origin();
    private final WriteSetFlyweight writeSet = new WriteSetFlyweight();
    private final UnsafeBuffer header = new UnsafeBuffer(new byte[WriteSetLayout.HEADER_LENGTH]);
    private final FragmentedWriteSet sections = new FragmentedWriteSet();
    private boolean hasSections;

    /** Reads the write set {@code seqno}. False when the log does not hold it, or something else has that place. */
    boolean read(final long seqno, final RingLog log) {
        final long index = seqno < 0 ? -1 : log.indexOfSeqno(seqno);
        if (index <= 0 || !log.read(index, entry) || entry.kind != EntryKind.WRITE_SET || !origin.read(entry.payload)) {
            return false;
        }
        writeSet.wrap(entry.payload, 0, entry.payload.capacity() - Origin.LENGTH);
        if (!writeSet.isValid()) {
            return false;
        }
        hasSections = writeSet.fragmentCount() == 0;
        if (!hasSections) {
            header.putBytes(0, entry.payload, 0, WriteSetLayout.HEADER_LENGTH);
            writeSet.wrap(header, 0, WriteSetLayout.HEADER_LENGTH);
            hasSections = collect(index, log) && sections.isValid(writeSet);
        }
        return true;
    }

    /** Finds the fragments before the entry {@code end}, which closes them. False when the log does not hold them, or not near it. */
    private boolean collect(final long end, final RingLog log) {
        final long originMsb = entry.originMsb;
        final long originLsb = entry.originLsb;
        long first = end;
        boolean isFirst = false;
        while (!isFirst && first > end - ENTRIES_MAX && log.read(first - 1, entry)) {
            first--;
            isFirst = belongs(originMsb, originLsb)
                && entry.payload.getInt(WriteSetLayout.FRAGMENT_NUMBER_OFFSET, LITTLE_ENDIAN) == 0;
        }
        sections.begin(log);
        for (long index = first; isFirst && index < end && log.read(index, entry); index++) {
            if (belongs(originMsb, originLsb)) {
                sections.add(entry);
            }
        }
        return isFirst;
    }

    private boolean belongs(final long originMsb, final long originLsb) {
        return entry.originMsb == originMsb && entry.originLsb == originLsb && FragmentedWriteSet.isFragment(entry)
            && FragmentedWriteSet.callOf(entry) == origin.call;
    }

    /** Header; what it says of the sections is for {@link #keys} and {@link #tableName}. */
    WriteSetFlyweight header() {
        return writeSet;
    }

    Origin origin() {
        return origin;
    }

    /** Its keys; none where the log does not hold them any more. */
    KeySource keys() {
        return !hasSections ? KeySource.EMPTY : writeSet.fragmentCount() == 0 ? writeSet.keys() : sections;
    }

    /** A copy of its section of names; null where the log does not hold that any more. */
    byte @Nullable [] names() {
        if (!hasSections) {
            return null;
        }
        final byte[] names = new byte[writeSet.namesLength()];
        final long from = writeSet.namesPosition();
        if (writeSet.fragmentCount() == 0) {
            writeSet.buffer().getBytes((int) (WriteSetLayout.HEADER_LENGTH + from), names);
        } else {
            sections.read(from, names.length, (at, buffer, offset, length) -> buffer.getBytes(offset, names, (int) (at - from), length));
        }
        return names;
    }

    /** As {@link WriteSetFlyweight#tableName}. */
    String tableName(final int table) {
        return !hasSections ? "" : writeSet.fragmentCount() == 0 ? writeSet.tableName(table) : sections.tableName(writeSet, table);
    }
}
