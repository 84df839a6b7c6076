// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.carillon.backup.repository.BaseFacts;
import io.carillon.service.process.ServerOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MachineSettingsTest {
    private static final Path OWN = Path.of("/nowhere/data");
    private static final MachineSettings MACHINE = new MachineSettings(ServerOptions.parse("""
        --datadir=/nowhere/data/
        --innodb-buffer-pool-size=64G
        --innodb-undo-directory=/nowhere/undo
        --log-bin=/nowhere/bin
        --socket=/nowhere/socket
        --extra-port=3307
        --wsrep-notify-cmd=/nowhere/notify
        --replicate-ignore-db=shop
        --loose-file-key-management-filename=/nowhere/keys
        """));

    @Test
    void takesNeitherFilesNorPortsNorMemoryOfANode() throws IOException {
        assertEquals(Map.of("file_key_management_filename", "/nowhere/keys"), MACHINE.inherited(Path.of("/nowhere/scratch"), true));
        assertEquals(Set.of("file_key_management_filename", "innodb_buffer_pool_size"), MACHINE.inherited(OWN, false).keySet());
    }

    @Test
    void refusesAServerThatWouldReadFilesElsewhere() throws IOException {
        final BaseFacts base = RestoreDirectoryTest.base(1).facts();
        MACHINE.requireFit(Path.of("/nowhere/scratch"), base);
        assertThrows(RestoreHalt.class, () -> MACHINE.requireFit(OWN, base));
    }
}
