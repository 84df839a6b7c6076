// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lines of a node's log that no fault explains: it crashed, or had other data than the others. */
public final class CrashLines {
    private static final Pattern CRASH = Pattern.compile("got signal |Assertion |AssertionError|Inconsistency detected|Exception in thread"
        + "|A fatal error has been detected|MDL BF-BF conflict");

    private CrashLines() {
    }

    /** Those of a file, which need not exist; each with the node's name before it. */
    public static List<String> of(final String node, final Path log) {
        if (!Files.exists(log)) {
            return List.of();
        }
        try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> CRASH.matcher(line).find()).map(line -> node + ": " + line).toList();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
