// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Cleaner;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A kind of file whose memory a sidecar shares with other processes. It begins with a magic number and a version, has {@code length} bytes,
 * and ends with the path of its name.
 *
 * <p>The state directory has the {@code name} only. The bytes are in a file system without a disk if there is one: a page of another file
 * system is locked while it is written back, and a store would wait for the disk then.
 */
record SharedFile(String name, int magic, int version, int length) {
    static final Path MEMORY = Path.of("/dev/shm");
    /** A younger file may not have its name yet. */
    private static final long FORSAKEN_S = 60;
    private static final Cleaner CLEANER = Cleaner.create();

    /** Maps the file for writing. Where there is none yet, it is made in {@code memory}, and {@code first} sets what is not zero. */
    MemorySegment create(final Path stateDirectory, final Path memory, final Consumer<ByteBuffer> first) throws IOException {
        final Path link = stateDirectory.toAbsolutePath().normalize().resolve(name);
        if (!isWhole(link)) {
            final Path made = link.resolveSibling(name + ".new");
            Files.deleteIfExists(made);
            final Path file = fileIn(memory);
            write(file == null ? made : file, link, first);
            if (file != null) {
                Files.createSymbolicLink(made, file);
            }
            Files.move(made, link, StandardCopyOption.ATOMIC_MOVE);
        }
        final MemorySegment mapped = map(link, MapMode.READ_WRITE);
        markInUse(link, mapped);
        return mapped;
    }

    /**
     * Holds a lock for as long as the file is mapped. A sidecar in another container may share the memory's file system and not see this
     * state directory, and would else remove the file as forsaken.
     */
    private static void markInUse(final Path link, final MemorySegment mapped) throws IOException {
        final FileChannel file = FileChannel.open(link, StandardOpenOption.READ);
        try {
            final FileLock lock = file.lock(0, Long.MAX_VALUE, true);
            CLEANER.register(mapped, () -> close(lock.channel()));
        } catch (final OverlappingFileLockException heldByThisProcess) {
            file.close();
        }
    }

    private static void close(final FileChannel file) {
        try {
            file.close();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Maps the file that a sidecar has made. Throws {@link IOException} when there is none, or one of another version. */
    MemorySegment open(final Path stateDirectory, final MapMode mode) throws IOException {
        final Path link = stateDirectory.resolve(name);
        if (!isWhole(link)) {
            throw new IOException(link + " is not what a sidecar of this version writes");
        }
        return map(link, mode);
    }

    private String prefix() {
        return "carillon-" + name + "-";
    }

    /** A new file; null where this process may not make any, and the state directory has to do. */
    private @Nullable Path fileIn(final Path memory) {
        try {
            removeForsaken(memory);
            return Files.createTempFile(memory, prefix(), null);
        } catch (final IOException refused) {
            return null;
        }
    }

    /** Removes files whose state directory is gone, or has another one. */
    private void removeForsaken(final Path memory) throws IOException {
        final FileTime latest = FileTime.from(Instant.now().minusSeconds(FORSAKEN_S));
        try (DirectoryStream<Path> all = Files.newDirectoryStream(memory, prefix() + "*")) {
            for (final Path file : all) {
                if (Files.isReadable(file) && Files.isWritable(file) && Files.getLastModifiedTime(file).compareTo(latest) < 0) {
                    final byte[] bytes = Files.readAllBytes(file);
                    final Path link = Path.of(new String(bytes, Math.min(length, bytes.length), Math.max(0, bytes.length - length), UTF_8));
                    if (!Files.isSymbolicLink(link) || !Files.readSymbolicLink(link).equals(file)) {
                        removeUnlessInUse(file);
                    }
                }
            }
        }
    }

    private static void removeUnlessInUse(final Path path) throws IOException {
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
            if (file.tryLock() != null) {
                Files.deleteIfExists(path);
            }
        } catch (final OverlappingFileLockException heldByThisProcess) {
            Files.deleteIfExists(path); // this process sees its own state directory, which has another file
        }
    }

    /** A file of this process's user, as this version writes it. */
    private boolean isWhole(final Path link) throws IOException {
        if (!Files.isRegularFile(link) || !Files.getOwner(link).equals(Files.getOwner(link, LinkOption.NOFOLLOW_LINKS))) {
            return false;
        }
        try (FileChannel file = FileChannel.open(link, StandardOpenOption.READ)) {
            final ByteBuffer head = ByteBuffer.allocate(Long.BYTES).order(LITTLE_ENDIAN);
            file.read(head, 0);
            return file.size() >= length && head.getInt(0) == magic && head.getInt(Integer.BYTES) == version;
        }
    }

    /** Writes all bytes: a store to one that the disk had no room for would end the process. */
    private void write(final Path path, final Path link, final Consumer<ByteBuffer> first) throws IOException {
        final byte[] owner = link.toString().getBytes(UTF_8);
        final ByteBuffer bytes = ByteBuffer.allocate(length + owner.length).order(LITTLE_ENDIAN).putInt(0, magic)
            .putInt(Integer.BYTES, version).put(length, owner);
        first.accept(bytes);
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
        }
    }

    private MemorySegment map(final Path path, final MapMode mode) throws IOException {
        final StandardOpenOption[] options = mode == MapMode.READ_ONLY ? new StandardOpenOption[] {StandardOpenOption.READ}
            : new StandardOpenOption[] {StandardOpenOption.READ, StandardOpenOption.WRITE};
        try (FileChannel file = FileChannel.open(path, options)) {
            return file.map(mode, 0, length, Arena.ofAuto());
        }
    }
}
