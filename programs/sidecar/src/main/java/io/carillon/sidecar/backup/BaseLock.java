// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.backup;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Lets one process at a time take a base of a data directory. Its file names the clone that the holder has to remove, so a file with text
 * and without a holder means that a base was killed.
 */
public final class BaseLock implements Closeable {
    private static final int NOTE_BYTES_MAX = 4096;

    private final FileChannel file;

    /** Opens the file, and does not lock it yet. */
    public BaseLock(final Path dataDirectory) throws IOException {
        file = FileChannel.open(path(dataDirectory), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    /** Snapshots neither copy nor delete a file of such a name. */
    private static Path path(final Path dataDirectory) {
        return dataDirectory.resolve("carillon-base.galera.cache");
    }

    static boolean hasLeftover(final Path dataDirectory) throws IOException {
        if (path(dataDirectory).toFile().length() == 0) {
            return false;
        }
        try (BaseLock lock = new BaseLock(dataDirectory)) {
            return lock.tryLock() && !lock.noted().isEmpty();
        }
    }

    public boolean tryLock() throws IOException {
        return file.tryLock() != null;
    }

    public String noted() throws IOException {
        return new String(Channels.newInputStream(file.position(0)).readNBytes(NOTE_BYTES_MAX), StandardCharsets.UTF_8);
    }

    /** Replaces the text, durably. */
    public void note(final String clone) throws IOException {
        Channels.newOutputStream(file.truncate(0)).write(clone.getBytes(StandardCharsets.UTF_8));
        file.force(true);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
