// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen;

import io.carillon.jepsen.environment.NodeDisks;
import io.carillon.jepsen.environment.ShellCommands;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Directories that belong to the suite: a file in each says so, and nothing else is ever emptied. */
final class Directories {
    private static final String MARK = ".carillon-jepsen";

    private Directories() {
    }

    /** The default directory of a run. Each user has their own. */
    static Path usual() {
        return Path.of("/var/tmp/carillon-jepsen" + (ShellCommands.isRoot() ? "" : "-" + ShellCommands.run("id", "-u").strip()));
    }

    /** Makes the directory, or removes all that an earlier run left in it. */
    static void empty(final Path directory) throws IOException {
        Files.createDirectories(directory);
        final List<Path> content;
        try (Stream<Path> files = Files.list(directory)) {
            content = files.toList();
        }
        if (!content.isEmpty() && !Files.exists(directory.resolve(MARK))) {
            throw new IllegalStateException(directory + " has files that are not of an earlier run; give another one with --directory");
        }
        NodeDisks.unmount(directory.toRealPath());
        for (final Path entry : content) {
            try (Stream<Path> files = Files.walk(entry)) {
                files.sorted(Comparator.reverseOrder()).forEach(Directories::delete);
            }
        }
        Files.createFile(directory.resolve(MARK));
    }

    private static void delete(final Path file) {
        try {
            Files.delete(file);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
