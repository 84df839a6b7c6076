// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class MountTest {
    private static final String MACHINE = "20 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw\n21 20 0:5 / /run rw - tmpfs tmpfs rw\n";
    private static final Path TMP = Path.of("/var/tmp");

    @Test
    void tellsAPrivateDirectoryFromASharedOne() {
        assertEquals(Mount.find(MACHINE, TMP), Mount.find(MACHINE + "22 20 8:1 /var /var rw - ext4 /dev/sda1 rw\n", TMP));
        assertNotEquals(Mount.find(MACHINE, TMP), Mount.find(MACHINE + "22 20 8:1 /var/tmp/own /var/tmp rw - ext4 /dev/sda1 rw\n", TMP));
    }

    @Test
    void knowsMemory() {
        assertTrue(Mount.find(MACHINE, Path.of("/run/mysqld")).isMemory());
        assertFalse(Mount.find(MACHINE, Path.of("/runs")).isMemory());
    }
}
