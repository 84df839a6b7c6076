// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.state;

import io.carillon.certification.log.DiskWorker;
import io.carillon.certification.log.Storage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * Gives each file of a node's state two names: the usual one in the state directory, and one in the server's data directory.
 *
 * <p><b>Threading:</b> as {@link Storage}.
 */
final class DataDirectoryStorage implements Storage {
    private final Path directory;
    private final DataDirectoryFiles data;
    private final boolean isInside;

    /**
     * For the state directory {@code directory}.
     *
     * @param isInside the files are in the data directory, and the state directory has symbolic links to them. Otherwise they are in the
     *     state directory, and the data directory has hard links.
     */
    DataDirectoryStorage(final Path directory, final DataDirectoryFiles data, final boolean isInside) {
        this.directory = directory;
        this.data = data;
        this.isInside = isInside;
    }

    private Path inData(final Path path) {
        return data.state(directory.relativize(path));
    }

    private Path file(final Path path) {
        return isInside ? inData(path) : path;
    }

    private Path link(final Path path) {
        return isInside ? path : inData(path);
    }

    /** Gives the file its second name, in the place of whatever has that name. */
    void relink(final Path path) throws IOException {
        final Path link = link(path);
        if (Files.exists(link) && Files.isSameFile(link, file(path)) && Files.isSymbolicLink(link) == isInside) {
            return;
        }
        final Path next = link(path.resolveSibling(path.getFileName() + ".link"));
        Files.deleteIfExists(next);
        if (isInside) {
            Files.createDirectories(path.getParent());
            Files.createSymbolicLink(next, file(path));
        } else {
            Files.createLink(next, file(path));
        }
        FILES.move(next, link);
    }

    @Override
    public FileChannel open(final Path path, final OpenOption... options) throws IOException {
        final FileChannel channel = FILES.open(file(path), options);
        try {
            if (List.of(options).contains(StandardOpenOption.CREATE) || List.of(options).contains(StandardOpenOption.CREATE_NEW)) {
                relink(path);
            }
            return channel;
        } catch (final IOException e) {
            try (channel) {
                throw e;
            }
        }
    }

    @Override
    public void extend(final Path path, final long length) throws IOException {
        FILES.extend(file(path), length);
    }

    @Override
    public boolean exists(final Path path) {
        return Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS) || FILES.exists(file(path));
    }

    @Override
    public long size(final Path path) throws IOException {
        return FILES.size(file(path));
    }

    @Override
    public long ageNs(final Path path) throws IOException {
        return FILES.ageNs(file(path));
    }

    @Override
    public Path locationOf(final Path place) {
        return data.path();
    }

    @Override
    public boolean isAlmostFull(final Path place) {
        return FILES.isAlmostFull(data.path());
    }

    @Override
    public List<Path> list(final Path place, final String suffix) throws IOException {
        if (!isInside) {
            return FILES.list(place, suffix);
        }
        return data.stateNames().stream().map(directory::resolve)
            .filter(path -> place.equals(path.getParent()) && path.toString().endsWith(suffix)).toList();
    }

    @Override
    public void createDirectories(final Path place) throws IOException {
        FILES.createDirectories(place);
    }

    @Override
    public void delete(final Path path) throws IOException {
        FILES.delete(link(path));
        FILES.delete(file(path));
    }

    @Override
    public void move(final Path from, final Path to) throws IOException {
        FILES.move(file(from), file(to));
        relink(to);
        FILES.delete(link(from));
    }

    @Override
    public void forceDirectory(final Path place) throws IOException {
        if (!isInside) {
            FILES.forceDirectory(place);
        }
        FILES.forceDirectory(data.path());
    }

    @Override
    public DiskWorker worker(final String name) {
        return FILES.worker(name);
    }

    @Override
    public ByteBuffer allocate(final int length) {
        return FILES.allocate(length);
    }
}
