// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.state;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;

/** Where the durable files of a node's state are kept (docs/internals/log.md, "The state and the data directory"). */
enum StatePlace {
    /** In the state directory alone, which the package or the operator has provided. */
    STATE_DIRECTORY,
    /** In {@code DATADIR.carillon}, with hard links in the data directory: nobody has promised that the former is on the volume. */
    BOTH,
    /** In the data directory alone. */
    DATA_DIRECTORY;

    private static final Set<String> TRANSIENT_FILE_SYSTEMS = Set.of("overlay", "fuse.fuse-overlayfs", "tmpfs", "ramfs");

    /** The place of a node whose provider has chosen the state directory {@code directory}, which is locked. */
    static StatePlace byDefault(final Path directory, final DataDirectoryFiles data) throws IOException {
        if (directory.equals(Path.of(data.path() + ".carillon")) && canLink(directory, data)) {
            return BOTH;
        }
        return !device(directory).equals(device(data.path())) && isTransient(directory) ? DATA_DIRECTORY : STATE_DIRECTORY;
    }

    /** Two mounts of one file system do not allow it, so only a try can tell. */
    private static boolean canLink(final Path directory, final DataDirectoryFiles data) throws IOException {
        final Path probe = data.own("probe");
        Files.deleteIfExists(probe);
        try {
            Files.createLink(probe, directory.resolve("lock"));
        } catch (final FileSystemException refused) {
            return false;
        }
        Files.delete(probe);
        return true;
    }

    /** Tells whether {@code directory} ends with the container, or with the machine's memory. */
    private static boolean isTransient(final Path directory) throws IOException {
        final boolean isContainer = Files.exists(Path.of("/.dockerenv")) || Files.exists(Path.of("/run/.containerenv"))
            || System.getenv("KUBERNETES_SERVICE_HOST") != null;
        return isContainer && device(directory).equals(device(Path.of("/")))
            || TRANSIENT_FILE_SYSTEMS.contains(Files.getFileStore(directory).type());
    }

    private static Object device(final Path path) throws IOException {
        return Files.getAttribute(path, "unix:dev");
    }
}
