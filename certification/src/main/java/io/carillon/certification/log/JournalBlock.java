// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.channels.FileChannel;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The verdicts of consecutive seqnos of one view, as a file of the {@link VerdictJournal} holds them (docs/internals/formats.md).
 *
 * @param lastIndex the index of the entry that took the last seqno. With {@code lastEpoch} it ties the block to one history.
 * @param view the view in force, or null if it is that of the file's previous block.
 * @param distances for each seqno, {@link VerdictJournal#LOST} or how far back the seqno is on which it depends.
 */
record JournalBlock(long firstSeqno, long lastIndex, long lastEpoch, @Nullable LoggedView view, CharBuffer distances) {
    static final int SEQNOS_MAX = 4096;

    private static final int VERSION = 1;
    private static final int HEADER_LENGTH = 36;
    private static final int VERSION_OFFSET = 4;
    private static final int COUNT_OFFSET = 6;
    private static final int LENGTH_OFFSET = 8;
    private static final int FIRST_SEQNO_OFFSET = 12;
    private static final int VIEW_HEADER_LENGTH = 3 * Long.BYTES;
    private static final int LENGTH_MAX = HEADER_LENGTH + SEQNOS_MAX * Character.BYTES + VIEW_HEADER_LENGTH + EntryLayout.PAYLOAD_MAX;

    long lastSeqno() {
        return firstSeqno + distances.limit() - 1;
    }

    /** The number of bytes that the block takes in its file. */
    int length() {
        return HEADER_LENGTH + distances.limit() * Character.BYTES + (view == null ? 0 : VIEW_HEADER_LENGTH + view.payload.length);
    }

    ByteBuffer encode() {
        final ByteBuffer bytes = ByteBuffer.allocate(length()).order(LITTLE_ENDIAN).position(VERSION_OFFSET);
        bytes.putChar((char) VERSION).putChar((char) distances.limit()).putInt(length());
        bytes.putLong(firstSeqno).putLong(lastIndex).putLong(lastEpoch).asCharBuffer().put(distances.duplicate());
        if (view != null) {
            bytes.position(HEADER_LENGTH + distances.limit() * Character.BYTES);
            bytes.putLong(view.seqno).putLong(view.index).putLong(view.epoch).put(view.payload);
        }
        return bytes.putInt(0, checksum(bytes)).clear();
    }

    /** Reads the block at {@code position}. Returns null unless it is whole, of this version, and begins with {@code firstSeqno}. */
    static @Nullable JournalBlock read(final FileChannel file, final long position, final long firstSeqno) throws IOException {
        final ByteBuffer header = ByteBuffer.allocate(HEADER_LENGTH).order(LITTLE_ENDIAN);
        Segment.readFully(file, header, position);
        final int length = header.getInt(LENGTH_OFFSET);
        if (header.hasRemaining() || header.getChar(VERSION_OFFSET) != VERSION || header.getLong(FIRST_SEQNO_OFFSET) != firstSeqno
            || length <= HEADER_LENGTH || length > LENGTH_MAX) {
            return null;
        }
        final ByteBuffer bytes = ByteBuffer.allocate(length).order(LITTLE_ENDIAN);
        Segment.readFully(file, bytes, position);
        if (bytes.hasRemaining() || bytes.getInt(0) != checksum(bytes)) {
            return null;
        }
        final long lastIndex = bytes.position(FIRST_SEQNO_OFFSET + Long.BYTES).getLong();
        final long lastEpoch = bytes.getLong();
        final CharBuffer distances = bytes.asCharBuffer().limit(bytes.getChar(COUNT_OFFSET));
        bytes.position(HEADER_LENGTH + distances.limit() * Character.BYTES);
        final LoggedView view = !bytes.hasRemaining() ? null
            : new LoggedView(bytes.getLong(), bytes.getLong(), bytes.getLong(), rest(bytes));
        return new JournalBlock(firstSeqno, lastIndex, lastEpoch, view, distances);
    }

    private static byte[] rest(final ByteBuffer bytes) {
        final byte[] rest = new byte[bytes.remaining()];
        bytes.get(rest);
        return rest;
    }

    private static int checksum(final ByteBuffer block) {
        final CRC32C crc = new CRC32C();
        crc.update(block.duplicate().clear().position(VERSION_OFFSET));
        return (int) crc.getValue();
    }
}
