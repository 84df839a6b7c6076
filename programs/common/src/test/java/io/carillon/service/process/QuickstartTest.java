// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whose nodes of ./quickstart a command uses without being told. */
final class QuickstartTest {
    private static final int NOBODY = 65_534;

    @Test
    void onlyItsOwnerTrustsTheDirectoryOfAnOrdinaryUser(@TempDir final Path directory) throws IOException {
        final Path link = Files.createSymbolicLink(directory.resolve("link"), Path.of("/proc/version"));
        for (final Path home : List.of(directory, link)) {
            if (owner(home) == 0) {
                Files.setAttribute(home, "unix:uid", NOBODY, LinkOption.NOFOLLOW_LINKS);
            }
            assertTrue(Quickstart.isTrusted(home, owner(home)));
            assertFalse(Quickstart.isTrusted(home, owner(home) + 1));
            assertFalse(Quickstart.isTrusted(home, 0));
        }
        assertTrue(Quickstart.isTrusted(Path.of("/"), NOBODY));
    }

    @Test
    void usersLookAtTheirOwnDirectoriesFirst() {
        final String home = "/var/tmp/carillon-quickstart";
        assertEquals(List.of(Path.of(home), Path.of(home + "-mysql")), Quickstart.usualHomes(0));
        assertEquals(List.of(Path.of(home + "-1000"), Path.of(home + "-mysql-1000"), Path.of(home), Path.of(home + "-mysql")),
            Quickstart.usualHomes(1000));
    }

    private static int owner(final Path file) throws IOException {
        return (Integer) Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS);
    }
}
