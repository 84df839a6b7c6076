// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.state;

import io.carillon.certification.log.Storage;
import io.carillon.wsrep.text.Remedy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The record of {@code carillon discard-data}: one line with the UUID of the cluster whose snapshot may replace the data. It lies in the
 * data directory, so it never applies to other data that is put in its place.
 */
public final class DiscardFile {
    private static final Pattern LINE = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\n");

    private final Path dataDirectory;
    private final Path file;

    DiscardFile(final Path dataDirectory) {
        this.dataDirectory = dataDirectory;
        file = in(dataDirectory);
    }

    public static Path in(final Path dataDirectory) {
        return new DataDirectoryFiles(dataDirectory).own("discard");
    }

    /** Null for a file that is missing or torn: the command has then not reported success. */
    @Nullable UUID read() {
        try {
            final String line = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
            return LINE.matcher(line).matches() ? UUID.fromString(line.strip()) : null;
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot read " + file + ": " + Remedy.of(e), e);
        }
    }

    /** Null removes the file. */
    void write(final @Nullable UUID cluster) {
        try {
            Files.deleteIfExists(file);
            if (cluster != null) {
                Files.writeString(file, cluster + "\n", StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
            }
            Storage.FILES.forceDirectory(dataDirectory);
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot write " + file + ": " + Remedy.of(e), e);
        }
    }
}
