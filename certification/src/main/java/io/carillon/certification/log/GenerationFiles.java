// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The files of one kind in one generation of a log. Their names are {@code GENERATION-NUMBER.SUFFIX}, in hexadecimal digits. */
record GenerationFiles(Storage storage, Path directory, long generation, String suffix) {
    Path pathOf(final long number) {
        return directory.resolve(prefix() + HexFormat.of().toHexDigits(number) + suffix);
    }

    /** The files that exist, by their numbers. */
    NavigableMap<Long, Path> list() throws IOException {
        final Pattern names = Pattern.compile(prefix() + "(\\p{XDigit}{16})" + Pattern.quote(suffix));
        final NavigableMap<Long, Path> found = new TreeMap<>();
        for (final Path path : storage.list(directory, suffix)) {
            final Matcher name = names.matcher(String.valueOf(path.getFileName()));
            if (name.matches()) {
                found.put(HexFormat.fromHexDigitsToLong(name.group(1)), path);
            }
        }
        return found;
    }

    private String prefix() {
        return HexFormat.of().toHexDigits((int) generation) + "-";
    }
}
