// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.state;

import io.carillon.wsrep.LastView;
import io.carillon.wsrep.text.Remedy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A {@link LastView} in the data directory, as one line: the group's UUID, the seqno and the epoch. */
final class LastViewFile {
    private static final Logger LOG = LoggerFactory.getLogger(LastViewFile.class);
    private static final Pattern LINE = Pattern.compile("([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}) ([0-9]{1,18}) ([0-9]{1,18})\n");

    private final Path file;

    LastViewFile(final Path dataDirectory) {
        file = new DataDirectoryFiles(dataDirectory).own("view");
    }

    /** Null for a file that is missing or torn. */
    @Nullable LastView read() {
        try {
            final Matcher line = LINE.matcher(Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "");
            return !line.matches() ? null
                : new LastView(UUID.fromString(line.group(1)), Long.parseLong(line.group(2)), Long.parseLong(line.group(3)));
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot read " + file + ": " + Remedy.of(e), e);
        }
    }

    /** A failure does not stop the node, because the file is read only after the log is lost. */
    void write(final LastView view) {
        try {
            Files.writeString(file, view.group() + " " + view.seqno() + " " + view.epoch() + "\n");
        } catch (final IOException e) {
            LOG.info("Cannot write {}: {}. The next view tries again", file, Remedy.of(e));
        }
    }
}
