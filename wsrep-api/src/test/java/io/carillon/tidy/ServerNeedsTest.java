// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** base/needs.def is the only list of what the provider looks up in the server, and docs/protections.md agrees with it. */
class ServerNeedsTest {
    private static final String NATIVE = "mysql-plugin-bridge/native/";
    private static final String TABLE = NATIVE + "base/needs.def";
    /** The linker refuses every other undefined symbol. */
    private static final Pattern LOOKUP = Pattern.compile("\\bdlv?sym\\b|(?:__attribute__|#pragma).*weak");

    private final List<SourceFile> sources =
        SourceFile.all().stream().filter(file -> file.path().matches(NATIVE + "(?!test/).*\\.[ch]")).toList();

    private static List<String> find(final String pattern, final String path) throws IOException {
        final List<String> found = Pattern.compile(pattern, Pattern.MULTILINE).matcher(Files.readString(SourceFile.root().resolve(path)))
            .results().map(match -> match.group(1)).toList();
        assertTrue(found.size() > 20, "only " + found.size() + " rows found in " + path);
        return found;
    }

    @Test
    void onlyOneFileLooksSymbolsUp() {
        assertEquals(List.of(NATIVE + "base/symbols.c"),
            sources.stream().filter(file -> LOOKUP.matcher(file.text()).find()).map(SourceFile::path).toList());
    }

    @Test
    void everySymbolIsUsed() throws IOException {
        final Pattern use = Pattern.compile("\\bSYMBOL_(\\w+)");
        final List<String> used = sources.stream().flatMap(file -> use.matcher(file.text()).results()).map(one -> one.group(1)).toList();
        assertEquals(List.of(), find("^SYMBOL\\((\\w+)", TABLE).stream().filter(symbol -> !used.contains(symbol)).toList());
    }

    @Test
    void thePageHasEveryProtection() throws IOException {
        assertEquals(find("^PROTECTION\\((\\w+)", TABLE).stream().map(name -> name.toLowerCase(Locale.ROOT)).sorted().toList(),
            find("^\\| `(\\w+)` \\| M", "docs/protections.md").stream().sorted().toList());
    }
}
