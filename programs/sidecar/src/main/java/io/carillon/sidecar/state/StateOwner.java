// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.state;

import io.carillon.certification.log.Storage;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Whose state a data directory holds. The owner locks the state, because two containers with one volume have different state directories.
 *
 * <p>A copy of a data directory that starts under another node's name is a new node. Neither sign suffices alone: a container's name may
 * change with each start, and a node's own data may be copied to a new disk.
 */
final class StateOwner implements AutoCloseable {
    private final DataDirectoryFiles data;
    private final FileChannel lock;
    private final String name;

    private StateOwner(final DataDirectoryFiles data, final FileChannel lock, final String name) {
        this.data = data;
        this.lock = lock;
        this.name = name;
    }

    /** Locks the state in {@code data} for the node {@code name}. */
    static StateOwner lock(final DataDirectoryFiles data, final String name) throws IOException {
        final Path file = data.own("lock");
        final FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (channel.tryLock() == null) {
                throw new OverlappingFileLockException();
            }
            return new StateOwner(data, channel, name);
        } catch (final IOException | OverlappingFileLockException e) {
            try (channel) {
                throw new IOException("cannot lock " + file + ": stop the other server that uses this data directory", e);
            }
        }
    }

    /** What a copy of the lock's file does not share with the original. */
    private String fingerprint() throws IOException {
        final Map<String, Object> attributes = Files.readAttributes(data.own("lock"), "unix:ino,creationTime");
        return attributes.get("ino") + " " + attributes.get("creationTime");
    }

    /** The name of the node from which the state was copied; null if the state is this node's. */
    @Nullable String copiedFrom() throws IOException {
        final Path file = data.own("owner");
        final String[] lines = Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8).split("\n", 2) : null;
        return lines == null || lines.length < 2 || lines[0].equals(fingerprint()) || lines[1].equals(name) ? null : lines[1];
    }

    /** Records that the state is this node's. */
    void claim() throws IOException {
        final Path next = data.own("owner.tmp");
        Files.writeString(next, fingerprint() + "\n" + name, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.SYNC);
        Storage.FILES.move(next, data.own("owner"));
        Storage.FILES.forceDirectory(data.path());
    }

    /** The state has left the data directory. */
    void resign() throws IOException {
        Files.deleteIfExists(data.own("owner"));
        Files.deleteIfExists(data.own("lock"));
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
