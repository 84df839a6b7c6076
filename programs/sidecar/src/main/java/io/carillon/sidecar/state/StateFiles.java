// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.state;

import io.carillon.certification.log.Storage;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The durable files of a node's state in one place. The place has a state if it has {@code node.state}: that file is copied last and
 * deleted first, so an interrupted move leaves a whole state.
 *
 * @param root the directory, for messages.
 * @param names of the files, relative to a state directory.
 * @param files says where the file of a name is.
 */
record StateFiles(Path root, List<Path> names, UnaryOperator<Path> files) {
    static final Path NODE_STATE = Path.of("node.state");
    /** What is written through {@link Storage}. The rest of a state directory can be lost: sockets, addresses, black boxes. */
    private static final Set<String> DURABLE = Set.of("node.state", "verdicts", "log", "losses", "saved", DataStamp.NAME);

    /** Those in a state directory; links to the data directory do not count. */
    static StateFiles in(final Path directory) throws IOException {
        final List<Path> names = new ArrayList<>();
        for (final String name : DURABLE) {
            final Path entry = directory.resolve(name);
            try (Stream<Path> found = Files.isDirectory(entry) ? Files.list(entry) : Stream.of(entry)) {
                found.filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)).map(directory::relativize).forEach(names::add);
            }
        }
        return new StateFiles(directory, names, directory::resolve);
    }

    static StateFiles in(final DataDirectoryFiles data) throws IOException {
        return new StateFiles(data.path(), data.stateNames(), data::state);
    }

    /** Removes the symbolic links that a state directory has while the files are in the data directory. */
    static void unlink(final Path directory) throws IOException {
        for (final String name : DURABLE) {
            final Path entry = directory.resolve(name);
            try (Stream<Path> found = Files.isDirectory(entry) ? Files.list(entry) : Stream.of(entry)) {
                for (final Path link : found.filter(Files::isSymbolicLink).toList()) {
                    Files.delete(link);
                }
            }
        }
    }

    boolean hasState() {
        return names.contains(NODE_STATE);
    }

    Path file(final Path name) {
        return files.apply(name);
    }

    /** Tells whether {@code other} has the same {@code node.state}, byte by byte. */
    boolean isSameAs(final StateFiles other) throws IOException {
        return Files.mismatch(file(NODE_STATE), other.file(NODE_STATE)) < 0;
    }

    /** Replaces the files of {@code target} by these, durably: by hard links where the file system allows, else by copies. */
    void copyTo(final StateFiles target) throws IOException {
        target.delete();
        for (final Path name : names.stream().sorted(Comparator.comparing(NODE_STATE::equals)).toList()) {
            final Path to = target.file(name);
            Files.createDirectories(to.getParent());
            Storage.FILES.forceDirectory(target.root);
            Files.deleteIfExists(to);
            try {
                Files.createLink(to, file(name));
            } catch (final FileSystemException otherFileSystem) {
                copy(file(name), target.file(name.resolveSibling(name.getFileName() + ".tmp")), to);
            }
            Storage.FILES.forceDirectory(to.getParent());
        }
    }

    private static void copy(final Path from, final Path temporary, final Path to) throws IOException {
        Files.copy(from, temporary, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
        try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
        Storage.FILES.move(temporary, to);
    }

    void delete() throws IOException {
        if (Files.deleteIfExists(file(NODE_STATE))) {
            Storage.FILES.forceDirectory(root);
        }
        for (final Path name : names) {
            Files.deleteIfExists(file(name));
        }
    }
}
