// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * Passes the stream of {@code mariadb-backup} on to a spool, and picks the position and the files out of it.
 *
 * <p>The tool copies InnoDB's tablespaces without locks, and all else with locks for which commits wait. So a slow store may hold the tool
 * up only while it is in the middle of writing a tablespace's chunk.
 */
final class MbstreamRelay {
    private static final byte[] MAGIC = "XBSTCK01".getBytes(StandardCharsets.US_ASCII);
    /** The magic, a byte of flags, a byte for the type, and the length of the path. */
    private static final int HEADER_BYTES = 14;
    private static final int FLAG_REWRITE = 2;
    private static final int PATH_MAX = 4096;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final Duration LOOK_PERIOD = Duration.ofMillis(20);
    /** A tablespace that DDL has made meanwhile is copied under the locks, with a name that ends in {@code .new}. */
    private static final Pattern TABLESPACE = Pattern.compile(".*\\.ibd|(\\./)?(ibdata|undo)\\d+");

    private final InputStream stream;
    private final Spool spool;
    private final MbstreamFiles files;
    private final ByteArrayOutputStream position = new ByteArrayOutputStream();

    MbstreamRelay(final InputStream stream, final Spool spool, final MbstreamFiles files) {
        this.stream = stream;
        this.spool = spool;
        this.files = files;
    }

    /** Returns the text of the file with the position, when the stream has ended. Throws {@link EOFException} if it ends within a chunk. */
    String run() throws IOException, InterruptedException {
        for (byte[] header = stream.readNBytes(HEADER_BYTES); header.length > 0; header = stream.readNBytes(HEADER_BYTES)) {
            final ByteBuffer fields = pass(header, HEADER_BYTES);
            requireKnown(Arrays.equals(header, 0, MAGIC.length, MAGIC, 0, MAGIC.length));
            final String path = passPath(fields.getInt(MAGIC.length + 2));
            if ((header[MAGIC.length] & FLAG_REWRITE) != 0) {
                files.rewrite(path);
            }
            switch (header[MAGIC.length + 1]) {
                case 'P' -> passPayload(path, pass(Long.BYTES + Long.BYTES + Integer.BYTES).getLong()); // length, offset and checksum
                case 'R' -> files.rename(path, passPath(pass(Integer.BYTES).getInt()));
                case 'S' -> pass(Long.BYTES); // where to seek
                case 'E' -> files.end(path);
                case 'D' -> files.remove(path);
                default -> requireKnown(false);
            }
        }
        return position.toString(StandardCharsets.UTF_8);
    }

    private String passPath(final int length) throws IOException {
        requireKnown(length >= 0 && length <= PATH_MAX);
        return StandardCharsets.UTF_8.decode(pass(length)).toString();
    }

    private void passPayload(final String path, final long length) throws IOException, InterruptedException {
        // Once the pipe has the whole chunk, the tool may go on to take its locks.
        boolean waits = TABLESPACE.matcher(path).matches();
        while (waits) {
            waits = stream.available() < length && !spool.awaitEmpty(LOOK_PERIOD);
        }
        for (long left = length; left > 0; left -= BUFFER_BYTES) {
            final int wanted = (int) Math.min(left, BUFFER_BYTES);
            final byte[] part = stream.readNBytes(wanted);
            pass(part, wanted);
            files.write(path, part);
            if (GaleraInfo.FILES.contains(path)) {
                position.writeBytes(part);
            }
        }
    }

    private ByteBuffer pass(final int length) throws IOException {
        return pass(stream.readNBytes(length), length);
    }

    private ByteBuffer pass(final byte[] bytes, final int expected) throws IOException {
        if (bytes.length < expected) {
            throw new EOFException("the stream of mariadb-backup ends within a file");
        }
        spool.write(bytes);
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static void requireKnown(final boolean isKnown) throws IOException {
        if (!isKnown) {
            throw new IOException("mariadb-backup writes a stream that this version of Carillon does not know. Upgrade Carillon");
        }
    }
}
