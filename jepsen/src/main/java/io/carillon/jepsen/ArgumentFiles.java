// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen;

import io.carillon.wsrep.text.SavedText;
import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads what {@code @FILE} stands for on the command line, however the file was saved: picocli takes a byte-order mark for an argument. */
final class ArgumentFiles {
    private ArgumentFiles() {
    }

    /** The arguments with those of files in their places; what names no file stays. */
    static String[] expanded(final String... arguments) throws IOException {
        final List<String> all = new ArrayList<>();
        for (final String argument : arguments) {
            final Path file = Path.of(argument.startsWith("@") ? argument.substring(1) : "");
            all.addAll(Files.isReadable(file) && !Files.isDirectory(file) ? read(file) : List.of(argument));
        }
        return all.toArray(String[]::new);
    }

    /** As picocli does it: blanks separate arguments, quotes hold them together, and {@code #} begins a comment. */
    private static List<String> read(final Path file) throws IOException {
        final StreamTokenizer words = new StreamTokenizer(new StringReader(SavedText.read(file)));
        words.resetSyntax();
        words.wordChars(0, 0xFF);
        words.whitespaceChars(1, ' ');
        words.quoteChar('"');
        words.quoteChar('\'');
        words.commentChar('#');
        final List<String> arguments = new ArrayList<>();
        while (words.nextToken() != StreamTokenizer.TT_EOF) {
            if (!SavedText.isText(words.sval)) {
                throw new IOException(file + ", line " + words.lineno() + ": " + SavedText.NO_TEXT);
            }
            arguments.add(words.sval);
        }
        return arguments;
    }
}
