// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.List;

/**
 * The file system of a process that brings nothing more to the disk once an fsync failed, in whatever file.
 *
 * <p>Linux tells such a failure once. The pages that were not written count as written from then on: they are read as if they were on the
 * disk, until the memory is wanted for something else, and the next fsync succeeds. So here every later one fails as the first did.
 */
final class FailStopStorage implements Storage {
    private final Storage files;
    private volatile FsyncException failure;

    FailStopStorage(final Storage files) {
        this.files = files;
    }

    @Override
    public FsyncException failure() {
        return failure;
    }

    @Override
    public void force(final FileChannel file, final boolean metaData) throws IOException {
        requireNoFailure();
        try {
            files.force(file, metaData);
        } catch (final IOException e) {
            throw failed(e);
        }
    }

    @Override
    public void forceDirectory(final Path directory) throws IOException {
        requireNoFailure();
        try {
            files.forceDirectory(directory);
        } catch (final IOException e) {
            throw failed(e);
        }
    }

    private void requireNoFailure() throws FsyncException {
        if (failure != null) {
            throw new FsyncException(failure);
        }
    }

    private FsyncException failed(final IOException e) {
        final FsyncException first = new FsyncException(e);
        failure = first;
        return first;
    }

    @Override
    public FileChannel open(final Path path, final OpenOption... options) throws IOException {
        return files.open(path, options);
    }

    @Override
    public void extend(final Path path, final long length) throws IOException {
        files.extend(path, length);
    }

    @Override
    public boolean exists(final Path path) {
        return files.exists(path);
    }

    @Override
    public long size(final Path path) throws IOException {
        return files.size(path);
    }

    @Override
    public long ageNs(final Path path) throws IOException {
        return files.ageNs(path);
    }

    @Override
    public Path locationOf(final Path directory) {
        return files.locationOf(directory);
    }

    @Override
    public boolean isAlmostFull(final Path directory) {
        return files.isAlmostFull(directory);
    }

    @Override
    public List<Path> list(final Path directory, final String suffix) throws IOException {
        return files.list(directory, suffix);
    }

    @Override
    public void createDirectories(final Path directory) throws IOException {
        files.createDirectories(directory);
    }

    @Override
    public void delete(final Path path) throws IOException {
        files.delete(path);
    }

    @Override
    public void move(final Path from, final Path to) throws IOException {
        files.move(from, to);
    }

    @Override
    public DiskWorker worker(final String name) {
        return files.worker(name);
    }

    @Override
    public ByteBuffer allocate(final int length) {
        return files.allocate(length);
    }
}
