// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import io.carillon.setup.roster.JoinToken;
import io.carillon.wsrep.text.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Where a command gets its token. */
final class TokenSource {
    @Parameters(paramLabel = "TOKEN", description = "The token; '-' reads it from standard input. It may have blanks and line breaks.")
    private final List<String> words = new ArrayList<>();

    @Option(names = "--token-file", paramLabel = "FILE", description = "A file with the token, which keeps it out of the shell's history.")
    private @Nullable Path file;

    boolean isGiven() {
        return file != null || !words.isEmpty();
    }

    JoinToken read() throws IOException {
        if (file == null) {
            return JoinToken.parse(words.equals(List.of("-")) ? textOf(System.in) : String.join(" ", words));
        }
        if (!words.isEmpty()) {
            throw new IOException("give either a token or --token-file");
        }
        if (!Files.isReadable(file) || Files.isDirectory(file)) {
            throw new IOException("--token-file names no file that can be read"); // the name may be the token itself
        }
        try (InputStream in = Files.newInputStream(file)) {
            return JoinToken.parse(textOf(in));
        }
    }

    private static String textOf(final InputStream in) throws IOException {
        return SavedText.decode(in.readNBytes(4 * JoinToken.TEXT_LENGTH_MAX));
    }
}
