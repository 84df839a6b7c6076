// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.loss;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.carillon.certification.log.EncryptedFile;
import io.carillon.certification.log.LogKey;
import io.carillon.certification.log.Storage;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.zip.CRC32;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Writes transactions as a binary log that {@code mariadb-binlog} reads. A server's write set consists of binary log events already, so
 * this class adds only the file's header, and BEGIN and COMMIT. The file gets its name when it is complete.
 */
final class BinlogFile implements Closeable {
    private static final byte[] MAGIC = {(byte) 0xfe, 'b', 'i', 'n'};
    private static final int HEADER_LENGTH = 19;
    private static final int LENGTH_OFFSET = 9;
    private static final int QUERY = 2;
    private static final int QUERY_HEADER_LENGTH = 13;
    private static final int FORMAT_DESCRIPTION = 15;
    /** The version tells readers that the description names a checksum algorithm, and that MariaDB's events may follow. */
    private static final String SERVER_VERSION = "10.11.0-MariaDB-carillon";
    private static final int SERVER_VERSION_LENGTH = 50;
    private static final int EVENT_TYPES = 171;
    /** Pairs of an event type and the length of its fixed part, for those that have one. */
    private static final int[][] FIXED_LENGTHS = {{1, 56}, {2, 13}, {4, 8}, {6, 18}, {8, 4}, {9, 4}, {10, 4}, {11, 4}, {12, 18}, {15, 228},
        {17, 4}, {18, 26}, {19, 8}, {23, 8}, {24, 8}, {25, 8}, {26, 2}, {30, 10}, {31, 10}, {32, 10}, {161, 4}, {162, 19}, {163, 4},
        {165, 13}, {166, 8}, {167, 8}, {168, 8}, {169, 10}, {170, 10}, {171, 10}};

    private final Storage storage;
    private final Path path;
    private final FileChannel channel;
    private final OutputStream out;
    private long transactions;
    private boolean isPublished;

    /** With a {@code key} the file is an {@link EncryptedFile}. */
    BinlogFile(final Storage storage, final Path path, final @Nullable LogKey key) throws IOException {
        this.storage = storage;
        this.path = path;
        channel = storage.open(draftOf(path), StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING);
        final OutputStream file = new BufferedOutputStream(Channels.newOutputStream(channel), 1 << 16);
        out = key == null ? file : EncryptedFile.encrypting(file, key);
        out.write(MAGIC);
        describeFormat();
    }

    /** The name of the file {@code path} while it is written. */
    static Path draftOf(final Path path) {
        return path.resolveSibling(path.getFileName() + ".tmp");
    }

    /** Tells whether the first {@code length} of {@code total} bytes of data are binary log events. An embedded store's data is not. */
    static boolean areEvents(final DirectBuffer data, final int offset, final int length, final long total) {
        long at = 0;
        while (at + HEADER_LENGTH <= length) {
            final long eventLength = Integer.toUnsignedLong(data.getInt(offset + (int) at + LENGTH_OFFSET, LITTLE_ENDIAN));
            if (eventLength < HEADER_LENGTH) {
                return false;
            }
            at += eventLength;
        }
        return length < total ? at <= total : at == total;
    }

    /** Bytes that are no events, as a statement that shows them and changes nothing. */
    static byte[] asEvent(final byte[] bytes) {
        return query("DO x'" + HexFormat.of().formatHex(bytes) + "'");
    }

    /** Begins the transaction {@code seqno}; a DDL statement needs no BEGIN. */
    void begin(final long seqno, final boolean isDdl) throws IOException {
        out.write(query((isDdl ? "DO 0" : "BEGIN") + " /* seqno " + seqno + " */"));
    }

    /** Where the events of the open transaction go. */
    OutputStream events() {
        return new AnnotationMask(out);
    }

    /** Ends the open transaction. A DDL statement brings a format description of its own, which must not hold for what follows. */
    void commit(final boolean isDdl) throws IOException {
        transactions++;
        if (isDdl) {
            describeFormat();
        } else {
            out.write(query("COMMIT"));
        }
    }

    long transactions() {
        return transactions;
    }

    private void describeFormat() throws IOException {
        final ByteBuffer event = event(FORMAT_DESCRIPTION, 2 + SERVER_VERSION_LENGTH + 4 + 1 + EVENT_TYPES + 1 + 4);
        event.putShort((short) 4).put(SERVER_VERSION.getBytes(StandardCharsets.US_ASCII));
        event.position(HEADER_LENGTH + 2 + SERVER_VERSION_LENGTH).putInt(0).put((byte) HEADER_LENGTH);
        final int lengths = event.position();
        for (final int[] fixed : FIXED_LENGTHS) {
            event.put(lengths + fixed[0] - 1, (byte) fixed[1]);
        }
        // Algorithm 0 says that the events have no checksums. The description itself always has one.
        event.position(lengths + EVENT_TYPES).put((byte) 0);
        final CRC32 checksum = new CRC32();
        checksum.update(event.array(), 0, event.position());
        out.write(event.putInt((int) checksum.getValue()).array());
    }

    private static byte[] query(final String statement) {
        final byte[] text = statement.getBytes(StandardCharsets.US_ASCII);
        // The fixed part is all zero: no thread, no status variables, and an empty name of the database with its terminator.
        return event(QUERY, QUERY_HEADER_LENGTH + 1 + text.length).position(HEADER_LENGTH + QUERY_HEADER_LENGTH + 1).put(text).array();
    }

    /** An event with its common header: time, type, server id, length, position and flags. */
    private static ByteBuffer event(final int type, final int bodyLength) {
        return ByteBuffer.allocate(HEADER_LENGTH + bodyLength).order(LITTLE_ENDIAN).putInt(0).put((byte) type).putInt(0)
            .putInt(HEADER_LENGTH + bodyLength).putInt(0).putShort((short) 0);
    }

    /** Brings the content to the disk. */
    void force() throws IOException {
        out.flush();
        storage.force(channel, true);
    }

    /** Gives the file its name, unless it has no transaction. */
    void publish() throws IOException {
        if (transactions > 0) {
            storage.move(draftOf(path), path);
            isPublished = true;
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
        if (!isPublished) {
            storage.delete(draftOf(path));
        }
    }
}
