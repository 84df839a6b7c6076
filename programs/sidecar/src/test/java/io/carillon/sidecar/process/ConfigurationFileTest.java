// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.replicator.node.NodeSettings;
import io.carillon.sidecar.cli.ServiceCommands;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files that the Debian package brings, and what is said of those that cannot be used. */
final class ConfigurationFileTest {
    private static final Path PACKAGED = Path.of("../../packaging/common/etc/carillon");
    private static final int USAGE = 2;

    @TempDir
    Path directory;

    @Test
    void thePackagedFileOfTheSidecarIsComplete() {
        assertEquals(new SidecarConfig(Path.of("/run/carillon/server.sock"), Path.of("/var/lib/carillon/server"), ""),
            SidecarConfig.read(PACKAGED.resolve("carillon.conf")));
    }

    @Test
    void everyExampleInThePackagedFilesIsTaken() throws Exception {
        final SidecarConfig sidecar = SidecarConfig.read(withExamples("carillon.conf"));
        assertTrue(sidecar.options().contains("socket.ssl_ca=/etc/mysql/ca.pem;"), sidecar.options());
        NodeSettings.of("n1", sidecar.options());
        final ArbitratorConfig arbitrator = ArbitratorConfig.of(withExamples("arbitrator.conf"), Map.of());
        assertEquals("my_cluster", arbitrator.group());
        NodeSettings.of("garb", arbitrator.options());
    }

    private Path withExamples(final String name) throws Exception {
        return Files.writeString(directory.resolve(name), Files.readString(PACKAGED.resolve(name)).replaceAll("(?m)^#(?=[a-z])", ""));
    }

    /** A status that a unit does not answer with another start. */
    @Test
    void whatCannotBeReadIsSaidAndEndsTheCommandAsWrongUsage() {
        final Path missing = directory.resolve("missing");
        assertEquals("the configuration file " + missing + " does not exist",
            assertThrows(IllegalArgumentException.class, () -> SidecarConfig.read(missing)).getMessage());
        assertEquals(USAGE, ServiceCommands.run(new String[] {"sidecar", "--config", missing.toString()}));
        assertEquals(USAGE, ServiceCommands.run(new String[] {"arbitrator", "--cfg", missing.toString()}));
    }
}
