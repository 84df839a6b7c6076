// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.state;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The names of the sidecar's files in the server's data directory.
 *
 * <p>No directory is safe there: a donor's rsync sends it, a joiner's rsync or mariabackup script deletes it, and the server lists it as a
 * database. All scripts leave a file alone whose name ends in {@code galera.cache}. So {@code log/1.seg} of the state directory is
 * {@code carillon.log+1.seg.galera.cache} here.
 *
 * @param path of the data directory.
 */
record DataDirectoryFiles(Path path) {
    private static final String STATE = "carillon.";
    private static final String SUFFIX = ".galera.cache";

    /** The file that stands for {@code name}, a path relative to the state directory. */
    Path state(final Path name) {
        return path.resolve(STATE + name.toString().replace('/', '+') + SUFFIX);
    }

    /** A file that is about this data directory, and has no name in the state directory. */
    Path own(final String name) {
        return path.resolve("carillon-" + name + SUFFIX);
    }

    /** The names of all files of the state that are here, relative to the state directory and ascending. */
    List<Path> stateNames() throws IOException {
        final List<Path> names = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(path, STATE + "?*" + SUFFIX)) {
            for (final Path file : files) {
                final String flat = file.getFileName().toString();
                final Path name = Path.of(flat.substring(STATE.length(), flat.length() - SUFFIX.length()).replace('+', '/'));
                if (!name.isAbsolute() && name.equals(name.normalize()) && !name.startsWith("..")) {
                    names.add(name);
                }
            }
        }
        names.sort(null);
        return names;
    }
}
