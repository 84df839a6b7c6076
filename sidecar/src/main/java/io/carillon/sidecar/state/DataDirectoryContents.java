// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.state;

import io.carillon.wsrep.DataContents;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;

/** Tells a server's data directory as it is installed from one with databases. Both MariaDB and MySQL keep a directory for each. */
final class DataDirectoryContents {
    /** The sidecar of a founder makes this file in an uninitialised data directory, and {@code carillon run} answers it. */
    static final String INITIALISATION_REQUEST = "carillon.initialise";
    /**
     * MySQL cannot start a sidecar without system tables. {@code carillon run} installs some with this empty database, and replaces them if
     * this node is asked for the first data.
     */
    static final String PLACEHOLDER = "carillon_placeholder";
    private static final String SYSTEM_DATABASE = "mysql";
    private static final Set<String> INSTALLED = Set.of(SYSTEM_DATABASE, "performance_schema", "sys", "lost+found");

    private DataDirectoryContents() {
    }

    static DataContents of(final Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            final boolean isInitialised = Files.isDirectory(directory.resolve(SYSTEM_DATABASE));
            if (!isInitialised && Files.exists(directory.resolve(INITIALISATION_REQUEST))) {
                return DataContents.NOTHING; // the answer may be half in place: the system tables come last
            }
            for (final Path file : files.filter(Files::isDirectory).toList()) {
                if (isDatabase(file)) {
                    return DataContents.DATABASES;
                }
            }
            return isInitialised && !Files.isDirectory(directory.resolve(PLACEHOLDER)) ? DataContents.SYSTEM_TABLES : DataContents.NOTHING;
        } catch (final IOException e) {
            throw new UncheckedIOException("the data directory " + directory + " cannot be read: " + e, e);
        }
    }

    /** The servers encode a dot or a # in the name of a database, so a directory with one is their own, or a snapshot's. */
    private static boolean isDatabase(final Path directory) throws IOException {
        final String name = directory.getFileName().toString();
        final boolean isStateDirectory = Files.exists(directory.resolve("lock")); // carillon.dir may be a link here
        if (INSTALLED.contains(name) || name.contains(".") || name.startsWith("#") || isStateDirectory) {
            return false;
        }
        if (!name.equals("test") && !name.equals(PLACEHOLDER)) {
            return true;
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.anyMatch(file -> !file.endsWith("db.opt"));
        }
    }

    static void requestInitialisation(final Path directory) {
        try {
            Files.write(directory.resolve(INITIALISATION_REQUEST), new byte[0]);
        } catch (final IOException e) {
            throw new UncheckedIOException("the data directory " + directory + " cannot be written: " + e, e);
        }
    }
}
