// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.state;

import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * The record of {@code carillon bootstrap --force} on a node whose server has failed: one line with the seqno up to which the data has the
 * former history. It lies in the data directory, so it never applies to other data that is put in its place.
 */
final class KeepFile {
    private static final Pattern LINE = Pattern.compile("\\d{1,18}\n");

    private final DecisionFile file;

    KeepFile(final Path dataDirectory) {
        file = new DecisionFile(new DataDirectoryFiles(dataDirectory).own("keep"), LINE);
    }

    OptionalLong read() {
        return file.read().stream().mapToLong(Long::parseLong).findAny();
    }

    /** Empty removes the file. */
    void write(final OptionalLong seqno) {
        file.write(seqno.isPresent() ? Long.toString(seqno.getAsLong()) : null);
    }
}
