// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.state;

import java.nio.file.Path;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The record of {@code carillon discard-data}: one line with the UUID of the cluster whose snapshot may replace the data. It lies in the
 * data directory, so it never applies to other data that is put in its place.
 */
public final class DiscardFile {
    private static final Pattern LINE = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\n");

    private final DecisionFile file;

    DiscardFile(final Path dataDirectory) {
        file = new DecisionFile(in(dataDirectory), LINE);
    }

    public static Path in(final Path dataDirectory) {
        return new DataDirectoryFiles(dataDirectory).own("discard");
    }

    @Nullable UUID read() {
        return file.read().map(UUID::fromString).orElse(null);
    }

    /** Null removes the file. */
    void write(final @Nullable UUID cluster) {
        file.write(cluster == null ? null : cluster.toString());
    }
}
