// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The commands in docs/commands.md are those of the program. {@code -Dcarillon.docs.write=true} writes them anew. */
final class CommandsPageTest {
    private static final Path PAGE = Path.of("../../docs/commands.md");
    private static final String MARK = "<!-- CommandsPageTest generates the rest of this page from the commands' help. -->\n";

    @Test
    void thePageIsCurrent() throws IOException {
        final String page = Files.readString(PAGE);
        assertTrue(page.contains(MARK), "the page lacks the line " + MARK);
        final String current = page.substring(0, page.indexOf(MARK)) + MARK + CommandsPage.text();
        if (Boolean.getBoolean("carillon.docs.write")) {
            Files.writeString(PAGE, current);
        }
        assertEquals(current, Files.readString(PAGE), "the help has changed: run this test with -Dcarillon.docs.write=true");
    }
}
