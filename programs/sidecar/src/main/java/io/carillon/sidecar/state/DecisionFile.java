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
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A file with one {@code line} that keeps an operator's decision about a node's data over a loss of power. */
record DecisionFile(Path file, Pattern line) {
    /** Empty for a file that is missing or torn: the command has then not reported success. */
    Optional<String> read() {
        try {
            final String text = Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
            return line.matcher(text).matches() ? Optional.of(text.strip()) : Optional.empty();
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot read " + file + ": " + Remedy.of(e), e);
        }
    }

    /** Null removes the file. */
    void write(final @Nullable String decision) {
        try {
            Files.deleteIfExists(file);
            if (decision != null) {
                Files.writeString(file, decision + "\n", StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
            }
            Storage.FILES.forceDirectory(file.resolveSibling(""));
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot write " + file + ": " + Remedy.of(e), e);
        }
    }
}
