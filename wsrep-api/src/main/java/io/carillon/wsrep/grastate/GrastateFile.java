// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.grastate;

import io.carillon.wsrep.PositionStore;
import io.carillon.wsrep.SavedPosition;
import io.carillon.wsrep.file.WholeFile;
import io.carillon.wsrep.text.Remedy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.Set;

/**
 * {@code grastate.dat} in the server's data directory, in Galera's format and with Galera's meaning. A file that was removed, or names no
 * history because the data was half replaced or found inconsistent, means a snapshot.
 */
public final class GrastateFile implements PositionStore {
    private static final String NAME = "grastate.dat";

    /** Makes what was written to a file, or the names in a directory, outlive a loss of power. */
    @FunctionalInterface
    public interface Disk {
        void force(Path path) throws IOException;
    }

    private final Path file;
    private final Disk disk;

    /** In {@code dataDir}. */
    public GrastateFile(final Path dataDir) {
        this(dataDir, WholeFile::force);
    }

    public GrastateFile(final Path dataDir, final Disk disk) {
        file = dataDir.resolve(NAME);
        this.disk = disk;
    }

    @Override
    public boolean isKept() {
        return true;
    }

    @Override
    public SavedPosition read() {
        try {
            return Files.exists(file) ? GrastateText.read(file) : null;
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void note(final SavedPosition position) {
        writeInPlace(position, false);
    }

    /**
     * An old position that comes back with a loss of power would be applied from a second time, a new one that is lost
     * costs a snapshot; so both the text and its name are forced. Connects, ends and snapshots only: no commit waits.
     */
    @Override
    public void write(final SavedPosition position) {
        try {
            // The forcing is left to the disk, whose failure must not be taken for a lack of room.
            new WholeFile(file, file.resolveSibling(NAME + ".tmp"), WholeFile.PRIVATE, next -> {
                Files.setPosixFilePermissions(next, permissions());
                force(next);
            }).replace(GrastateText.of(position).getBytes(StandardCharsets.US_ASCII), false);
        } catch (final IOException noRoom) {
            writeInPlace(position, true);
            return;
        }
        force(file.toAbsolutePath().getParent());
    }

    /** As the server's own files the group may read it, whom monitoring runs as; and whoever might before. */
    private Set<PosixFilePermission> permissions() throws IOException {
        final Set<PosixFilePermission> permissions = EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE,
            PosixFilePermission.GROUP_READ);
        if (Files.exists(file)) {
            permissions.addAll(Files.getPosixFilePermissions(file));
        }
        return permissions;
    }

    /** Where the file is, there is room for it on a full disk, too. */
    private void writeInPlace(final SavedPosition position, final boolean force) {
        final ByteBuffer bytes = StandardCharsets.US_ASCII.encode(GrastateText.of(position));
        try {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                while (bytes.hasRemaining()) {
                    channel.write(bytes, bytes.position());
                }
                channel.truncate(bytes.limit());
            }
            if (force) {
                disk.force(file);
            }
        } catch (final IOException e) {
            throw cannotWrite(e);
        }
    }

    private UncheckedIOException cannotWrite(final IOException e) {
        return new UncheckedIOException("cannot write " + file + ": " + Remedy.of(e), e);
    }

    private void force(final Path path) {
        try {
            disk.force(path);
        } catch (final IOException e) {
            throw cannotWrite(e);
        }
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
