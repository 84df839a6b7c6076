// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a sidecar is started with. */
final class SidecarArgumentsTest {
    @Test
    void aConfigurationFileGivesSocketDirectoryAndOptions(@TempDir final Path directory) throws Exception {
        final Path file = Files.writeString(directory.resolve("c"), "socket = /run/a.sock\n# comment\ndir=/var/lib/a\ngcs.fc_limit = 7\n");
        final SidecarConfig config = SidecarConfig.read(file);
        assertEquals(new SidecarConfig(Path.of("/run/a.sock"), Path.of("/var/lib/a"), "gcs.fc_limit=7;"), config);
        assertEquals(Path.of("/other"), config.with(Path.of("/other"), null).socket());
        assertEquals(Path.of("/var/lib/a"), config.with(Path.of("/other"), null).directory());
    }

    @Test
    void theProvidersCommandLineIsReadWithoutPicocli() {
        assertEquals(new SidecarArguments(Path.of("/s"), Path.of("/d"), 12L, null, null),
            SidecarArguments.of(new String[] {"sidecar", "--dir", "/d", "--socket", "/s", "--parent", "12"}));
        assertNull(SidecarArguments.of(new String[] {"sidecar", "--dir", "/d", "--socket", "/s", "--parent", "x"}));
        assertNull(SidecarArguments.of(new String[] {"sidecar", "--dir", "/d", "--dir", "/s", "--parent", "12"}));
        assertNull(SidecarArguments.of(new String[] {"status", "--dir", "/d", "--socket", "/s", "--parent", "12"}));
        assertNull(SidecarArguments.of(new String[] {"sidecar", "--help"}));
        assertEquals(new SidecarArguments(null, Path.of("/d"), null, Path.of("/c"), null),
            SidecarArguments.of(new String[] {"sidecar", "--config", "/c", "--dir", "/d"}));
        final SidecarArguments relieving = SidecarArguments.of(new String[] {"sidecar", "--config", "/c", "--relieves", "/f"});
        assertEquals(new SidecarArguments(null, null, null, Path.of("/c"), Path.of("/f")), relieving);
        assertEquals(List.of("/bin/carillon", "sidecar", "--config", "/c"), relieving.command("/bin/carillon"));
    }
}
