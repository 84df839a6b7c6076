// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SupervisorTest {
    @Test
    void environmentNamesTheSupervisor(@TempDir final Path run) {
        assertEquals("systemctl start mysql", Supervisor.of(Map.of(), run).start("n1", "mysql"));
        assertEquals("docker compose start n1", Supervisor.of(Map.of("CARILLON_CONTAINER", "yes"), run).start("n1", "mysql"));
        assertEquals("journalctl -e -t mysqld", Supervisor.of(Map.of("CARILLON_PACEMAKER_RESOURCE", "db"), run).log("n1", "mysql"));
    }

    @Test
    void serverThatPacemakerHasTakenOverIsKnownByTheRecordOfItsAgent(@TempDir final Path run) throws IOException {
        Files.createFile(Files.createDirectory(run.resolve("resource-agents")).resolve("carillon-shop-db.json"));
        assertEquals("pcs node unstandby && pcs resource cleanup shop-db", Supervisor.of(Map.of(), run).start("n1", "mariadb"));
        assertEquals("'carillon bootstrap --force'", Supervisor.of(Map.of(), run).newCluster());
    }

    @Test
    void commandInAPodKnowsItsContainerWithoutTheEnvironmentOfTheServer(@TempDir final Path run) throws IOException {
        Files.createFile(Files.createDirectory(run.resolve("mysqld")).resolve("my.cnf"));
        assertEquals("kubectl exec db-0 -- carillon ring",
            Supervisor.of(Map.of("KUBERNETES_SERVICE_HOST", "api"), run).within("db-0", "carillon ring"));
    }
}
