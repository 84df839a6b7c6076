// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class MbstreamRelayTest {
    private static final String POSITION = "3e3f5bab-057e-11f2-9ca9-82d4fe945847:4 0\n";
    private static final int LARGE = 1 << 20;

    @TempDir
    private Path directory;

    @Test
    void takesAllThatIsCopiedUnderLocksWhileNobodyReads() throws Exception {
        final byte[] stream = join(chunk("shop/t.MYD", new byte[LARGE]), chunk("shop/made.new", new byte[LARGE]),
            chunk("ib_logfile0", new byte[LARGE]), chunk("xtrabackup_galera_info", POSITION.getBytes(StandardCharsets.UTF_8)));
        try (Spool spool = new Spool(directory)) {
            assertEquals(4, GaleraInfo.parse(new MbstreamRelay(new Pipe(stream), spool, new MbstreamFiles()).run()).seqno());
            spool.end();
            assertArrayEquals(stream, drain(spool));
            assertEquals(0, FileTrees.size(directory));
        }
    }

    @Test
    void holdsATablespaceUpOnlyUntilTheToolHasWrittenItsChunk() throws Exception {
        final byte[] stream = chunk("shop/t.ibd", new byte[LARGE]);
        final Pipe pipe = new Pipe(stream);
        try (Spool spool = new Spool(directory)) {
            final Background<String> relay = new Background<>("relay", new MbstreamRelay(pipe, spool, new MbstreamFiles())::run);
            pipe.looks.acquire(3);
            assertEquals(LARGE, pipe.unread());

            pipe.capacity = LARGE;
            relay.await(() -> { });
            spool.end();
            assertArrayEquals(stream, drain(spool));
        }
    }

    @Test
    void refusesACutStreamAndAnUnknownOne() throws IOException {
        final byte[] stream = chunk("shop/t.frm", new byte[100]);
        try (Spool spool = new Spool(directory)) {
            assertThrows(EOFException.class,
                new MbstreamRelay(new Pipe(Arrays.copyOf(stream, stream.length - 1)), spool, new MbstreamFiles())::run);
            stream[9] = '?';
            assertTrue(assertThrows(IOException.class, new MbstreamRelay(new Pipe(stream), spool, new MbstreamFiles())::run).toString()
                .contains("not know"));
        }
    }

    private static byte[] chunk(final String path, final byte[] payload) {
        return ByteBuffer.allocate(34 + path.length() + payload.length).order(ByteOrder.LITTLE_ENDIAN)
            .put("XBSTCK01\0P".getBytes(StandardCharsets.UTF_8)).putInt(path.length()).put(path.getBytes(StandardCharsets.UTF_8))
            .putLong(payload.length).putLong(0).putInt(0).put(payload).array();
    }

    private static byte[] join(final byte[]... chunks) {
        final ByteArrayOutputStream all = new ByteArrayOutputStream();
        Stream.of(chunks).forEach(all::writeBytes);
        return all.toByteArray();
    }

    private static byte[] drain(final Spool spool) throws IOException, InterruptedException {
        final ByteArrayOutputStream all = new ByteArrayOutputStream();
        final byte[] buffer = new byte[50_000];
        for (int length = spool.read(buffer); length >= 0; length = spool.read(buffer)) {
            all.write(buffer, 0, length);
        }
        return all.toByteArray();
    }

    /** Shows only as much as a pipe would hold. */
    private static final class Pipe extends ByteArrayInputStream {
        final Semaphore looks = new Semaphore(0);
        volatile int capacity = 64 << 10;

        Pipe(final byte[] bytes) {
            super(bytes);
        }

        int unread() {
            return super.available();
        }

        @Override
        public synchronized int available() {
            looks.release();
            return Math.min(capacity, unread());
        }
    }
}
