// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import io.carillon.backup.base.DiskRoom;
import io.carillon.backup.base.FileTrees;
import io.carillon.backup.base.ServerUser;
import io.carillon.backup.repository.BaseManifest;
import io.carillon.sidecar.monitor.Units;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** A directory for scratch servers. It goes with the process, or after a kill with the next one that this user makes beside it. */
public final class ScratchSpace implements Closeable {
    private static final String PREFIX = "carillon-scratch-";
    private static final String LOCK = "lock";

    private final Path path;
    private final FileChannel lock;
    private volatile boolean isInterrupted;

    private ScratchSpace(final Path path) throws IOException {
        this.path = path;
        // The file gets its name only once it is locked, so no other process takes this directory for a leftover.
        lock = FileChannel.open(path.resolve("new"), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        lock.lock();
        Files.move(path.resolve("new"), path.resolve(LOCK));
    }

    /** Throws unless {@code parent} has room for a server on each of {@code bases}. A process makes one space. */
    public static ScratchSpace create(final Path parent, final List<BaseManifest> bases) throws IOException {
        if (!Files.isDirectory(parent) || !Files.isWritable(parent)) {
            throw new IOException(parent + " is no directory that this user can write. Name another one with --scratch-dir");
        }
        removeLeftovers(parent);
        final long needed = bases.stream().mapToLong(base -> base.facts().dataBytes() + ServerLaunch.LOG_BYTES).sum();
        if (DiskRoom.spare(parent) < needed) {
            throw new IOException("the restored data needs " + Units.bytes(needed) + ", but the disk of " + parent + " can spare only "
                + Units.bytes(Math.max(0, DiskRoom.spare(parent))) + ". Name a directory on a larger disk with --scratch-dir");
        }
        final ScratchSpace space = new ScratchSpace(Files.createTempDirectory(parent.toRealPath(), PREFIX));
        Files.setPosixFilePermissions(space.path, PosixFilePermissions.fromString("rwx--x--x")); // the server's user must pass
        Runtime.getRuntime().addShutdownHook(new Thread(space::closeAfterSignal));
        return space;
    }

    private static void removeLeftovers(final Path parent) throws IOException {
        try (DirectoryStream<Path> others = Files.newDirectoryStream(parent, PREFIX + "*")) {
            for (final Path other : others) {
                if (isLeftover(other)) {
                    FileTrees.delete(other);
                }
            }
        }
    }

    private static boolean isLeftover(final Path other) throws IOException {
        try {
            if (!new ServerUser(Files.getOwner(other, LinkOption.NOFOLLOW_LINKS).getName()).isOwn() || !Files.isDirectory(other)) {
                return false;
            }
            try (FileChannel file = FileChannel.open(other.resolve(LOCK), StandardOpenOption.WRITE)) {
                return file.tryLock() != null;
            }
        } catch (final NoSuchFileException beingMadeOrRemoved) {
            return false;
        }
    }

    /** The directory for one server, which does not exist yet. */
    public Path directory(final String name) {
        return path.resolve(name);
    }

    private void closeAfterSignal() {
        isInterrupted = true;
        ProcessHandle.current().children().filter(ProcessHandle::destroyForcibly).forEach(child -> child.onExit().join());
        try {
            close();
        } catch (final IOException failure) {
            System.err.println("carillon: remove " + path + ", which is left: " + failure);
        }
    }

    /** Tells whether a signal has ended the servers. A failure then says nothing about the backup. */
    public boolean isInterrupted() {
        return isInterrupted;
    }

    @Override
    public synchronized void close() throws IOException {
        try (lock) {
            FileTrees.delete(path);
        }
    }
}
