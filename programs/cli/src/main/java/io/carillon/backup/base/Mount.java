// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a path leads to for one process.
 *
 * @param path from the root of that file system.
 */
record Mount(String device, String type, Path path) {
    static Mount of(final long pid, final Path real) throws IOException {
        return find(new String(Files.readAllBytes(Path.of("/proc", Long.toString(pid), "mountinfo")), StandardCharsets.UTF_8), real);
    }

    /** The deepest mount point counts, and of equal ones the last. */
    static Mount find(final String mountinfo, final Path real) {
        Mount found = new Mount("", "", real);
        int depth = 0;
        for (final String line : mountinfo.lines().toList()) {
            final List<String> fields = Stream.of(line.split(" ", -1)).map(field -> field.replace("\\040", " ")).toList();
            final Path point = Path.of(fields.get(4));
            if (real.startsWith(point) && point.getNameCount() >= depth) {
                depth = point.getNameCount();
                final Path root = Path.of(fields.get(3));
                found = new Mount(fields.get(2), fields.get(fields.indexOf("-") + 1), root.resolve(point.relativize(real)));
            }
        }
        return found;
    }

    boolean isMemory() {
        return type.equals("tmpfs") || type.equals("ramfs");
    }
}
