// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import io.carillon.sidecar.monitor.Units;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Set;

/**
 * A pipe whose writer never has to wait for its reader. The bytes lie in a file without a name, which is used from its beginning again
 * whenever the reader has caught up. One thread writes, and one reads.
 */
final class Spool implements Closeable {
    /** So much is allowed on an almost full disk, too: a base has to follow the gap that such a disk causes. */
    private static final long ALWAYS_ALLOWED = 32L << 20;

    private final Path directory;
    private final FileChannel file;
    private long readAt;
    private long writeAt;
    private boolean hasEnded;

    Spool(final Path directory) throws IOException {
        this.directory = directory;
        // Linux removes the name at once. Snapshots leave a file of that name alone.
        file = FileChannel.open(directory.resolve("carillon-spool.galera.cache"), Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ,
            StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    synchronized void write(final byte[] bytes) throws IOException {
        if (writeAt > ALWAYS_ALLOWED && DiskRoom.spare(directory) < bytes.length) {
            throw new IOException("the disk of " + directory + " is almost full, with " + Units.bytes(writeAt - readAt)
                + " of the base still waiting for the store. Make room there");
        }
        for (final ByteBuffer rest = ByteBuffer.wrap(bytes); rest.hasRemaining();) {
            writeAt += file.write(rest, writeAt);
        }
        notifyAll();
    }

    /** Waits a short time at most, and tells whether the reader has taken everything. */
    @SuppressWarnings("WaitNotInLoop") // the caller's loop has a second condition
    synchronized boolean awaitEmpty(final Duration patience) throws IOException, InterruptedException {
        if (writeAt > 0) {
            wait(patience.toMillis());
        }
        if (!file.isOpen()) {
            throw new IOException("the upload of the base has ended");
        }
        return writeAt == 0;
    }

    synchronized void end() {
        hasEnded = true;
        notifyAll();
    }

    /** Waits for bytes, and returns how many it has read, or -1 after the end. */
    synchronized int read(final byte[] buffer) throws IOException, InterruptedException {
        while (writeAt == 0 && !hasEnded) {
            wait();
        }
        if (writeAt == 0) {
            return -1;
        }
        final int length = file.read(ByteBuffer.wrap(buffer, 0, (int) Math.min(buffer.length, writeAt - readAt)), readAt);
        readAt += length;
        if (readAt == writeAt) {
            readAt = 0;
            writeAt = 0;
            notifyAll();
        }
        return length;
    }

    @Override
    public void close() throws IOException {
        file.close();
        end();
    }
}
