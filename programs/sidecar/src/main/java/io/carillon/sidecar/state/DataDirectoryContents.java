// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.state;

import io.carillon.wsrep.DataContents;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Tells a server's data directory as it is installed from one with databases. Both MariaDB and MySQL keep a directory for each. */
public final class DataDirectoryContents {
    /** The sidecar of a founder makes this file in an uninitialised data directory, and {@code carillon run} answers it. */
    static final String INITIALISATION_REQUEST = "carillon.initialise";
    /**
     * MySQL cannot start a sidecar without system tables. {@code carillon run} installs some with this empty database, and replaces them if
     * this node is asked for the first data.
     */
    static final String PLACEHOLDER = "carillon_placeholder";
    /** {@code carillon run} leaves this file beside the data that its scripts have made, until a cluster has begun with that data. */
    static final String FIRST_DATA = "carillon.first-data";

    private static final String SYSTEM_DATABASE = "mysql";
    private static final Set<String> INSTALLED = Set.of(SYSTEM_DATABASE, "performance_schema", "sys", "lost+found");

    private DataDirectoryContents() {
    }

    static DataContents of(final Path directory) {
        final boolean isInitialised = Files.isDirectory(directory.resolve(SYSTEM_DATABASE));
        if (!isInitialised && Files.exists(directory.resolve(INITIALISATION_REQUEST))) {
            return DataContents.NOTHING; // the answer may be half in place: the system tables come last
        }
        if (!databases(directory).isEmpty()) {
            return DataContents.DATABASES;
        }
        return isInitialised && !Files.isDirectory(directory.resolve(PLACEHOLDER)) ? DataContents.SYSTEM_TABLES : DataContents.NOTHING;
    }

    static boolean hasUserTables(final Path directory) {
        return !Files.exists(directory.resolve(FIRST_DATA))
            && databases(directory).stream().map(directory::resolve).anyMatch(DataDirectoryContents::hasTables);
    }

    /** The names of the directories of the users' databases, ascending. */
    public static List<String> databases(final Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isDirectory).filter(DataDirectoryContents::isDatabase).map(file -> file.getFileName().toString())
                .sorted().toList();
        } catch (final IOException e) {
            throw new UncheckedIOException("the data directory " + directory + " cannot be read: " + e, e);
        }
    }

    /** The servers encode a dot or a # in the name of a database, so a directory with one is their own, or a snapshot's. */
    private static boolean isDatabase(final Path directory) {
        final String name = directory.getFileName().toString();
        final boolean isStateDirectory = Files.exists(directory.resolve("lock")); // carillon.dir may be a link here
        if (INSTALLED.contains(name) || name.contains(".") || name.startsWith("#") || isStateDirectory) {
            return false;
        }
        return (!name.equals("test") && !name.equals(PLACEHOLDER)) || hasTables(directory);
    }

    /** A directory that cannot be read may have tables, unless it has just been dropped. */
    private static boolean hasTables(final Path database) {
        try (Stream<Path> files = Files.list(database)) {
            return files.anyMatch(file -> !file.endsWith("db.opt"));
        } catch (final IOException e) {
            return Files.exists(database);
        }
    }

    /** From now on the databases of a first start are a cluster's data like any other. */
    static void endFirstStart(final Path directory) {
        try {
            Files.deleteIfExists(directory.resolve(FIRST_DATA));
        } catch (final IOException e) {
            throw new UncheckedIOException("the data directory " + directory + " cannot be written: " + e, e);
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
