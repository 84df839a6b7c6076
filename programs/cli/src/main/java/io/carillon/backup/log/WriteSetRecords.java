// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.log;

import io.carillon.backup.feed.FeedRecord;
import io.carillon.certification.Origin;
import io.carillon.certification.WriteSetFlyweight;
import io.carillon.certification.log.ReadOnlyLog;
import io.carillon.certification.log.VerdictJournal;
import io.carillon.group.LogEntry;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.WriteSetFlags;
import io.carillon.wsrep.WriteSetLayout;
import java.io.IOException;
import java.util.UUID;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Turns a WRITE_SET entry into its head and its parts. The caller reads nothing else from the log until it has all parts. */
final class WriteSetRecords {
    private static final int ANNOTATION_MAX = 64 << 10;
    private static final byte[] NOTHING = {};

    private final ReadOnlyLog log;
    private final Origin origin = new Origin();
    private final WriteSetFlyweight writeSet = new WriteSetFlyweight();
    private final UnsafeBuffer header = new UnsafeBuffer(new byte[WriteSetLayout.HEADER_LENGTH]);
    private @Nullable LoggedFragments fragments;
    private long seqno;
    /** The data that no record has yet, as positions in the sections. */
    private long dataFrom;
    private long dataTo;

    WriteSetRecords(final ReadOnlyLog log) {
        this.log = log;
    }

    /** The head of {@code entry}, whose verdict is {@code distance} as in the {@link VerdictJournal}. */
    FeedRecord.WriteSet head(final LogEntry entry, final int distance) throws IOException {
        seqno = entry.seqno;
        final boolean hasOrigin = origin.read(entry.payload);
        final UUID session = hasOrigin ? new UUID(origin.sessionMsb, origin.sessionLsb) : Gtid.UNDEFINED_UUID;
        if (!hasOrigin || !writeSet.wrap(entry.payload, 0, entry.payload.capacity() - Origin.LENGTH).isValid()) {
            if (distance != VerdictJournal.LOST) {
                throw new IOException("write set " + seqno + " has committed, but the log has other bytes for it. Use another node's log");
            }
            return loser(WriteSetFlags.TRX_START | WriteSetFlags.TRX_END, session, -1, -1);
        }
        if (distance == VerdictJournal.LOST) {
            return loser(writeSet.flags(), session, writeSet.trxId(), writeSet.connectionId());
        }
        fragments = null;
        if (writeSet.fragmentCount() > 0) {
            header.putBytes(0, entry.payload, 0, header.capacity()); // Reading the fragments overwrites the entry's bytes.
            fragments = new LoggedFragments(log, entry, origin.call, writeSet.wrap(header, 0, header.capacity()));
        }
        final long dataEnd = writeSet.dataPosition() + writeSet.dataLength();
        final byte[] annotation = read(dataEnd, Math.min(writeSet.annotationLength(), ANNOTATION_MAX));
        final byte[] names = writeSet.namesLength() > WriteSetLayout.NAMES_DELIVERED_MAX ? NOTHING
            : read(writeSet.namesPosition(), writeSet.namesLength());
        final byte[] data = readData(writeSet.dataPosition(), dataEnd);
        return new FeedRecord.WriteSet(seqno, seqno - distance, writeSet.flags(), true, session, writeSet.trxId(), writeSet.connectionId(),
            names, annotation, writeSet.dataLength(), data);
    }

    boolean hasPart() {
        return dataFrom < dataTo;
    }

    FeedRecord.Part nextPart() throws IOException {
        final byte[] data = readData(dataFrom, dataTo);
        return new FeedRecord.Part(seqno, data, !hasPart());
    }

    private FeedRecord.WriteSet loser(final int flags, final UUID session, final long transaction, final long connection) {
        return new FeedRecord.WriteSet(seqno, seqno - 1, flags, false, session, transaction, connection, NOTHING, NOTHING, 0, NOTHING);
    }

    private byte[] readData(final long from, final long to) throws IOException {
        final byte[] data = read(from, (int) Math.min(FeedRecord.PART_LENGTH, to - from));
        dataFrom = from + data.length;
        dataTo = to;
        return data;
    }

    private byte[] read(final long position, final int length) throws IOException {
        if (fragments != null) {
            return fragments.read(position, length);
        }
        final byte[] bytes = new byte[length];
        writeSet.buffer().getBytes(WriteSetLayout.HEADER_LENGTH + (int) position, bytes);
        return bytes;
    }
}
