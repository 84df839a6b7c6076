// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.wsrep.DataContents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryContentsTest {
    @TempDir
    private Path place;

    private DataContents with(final String... names) throws IOException {
        final Path data = Files.createTempDirectory(place, "data");
        final Path state = Files.createTempDirectory(place, "state");
        Files.createFile(state.resolve("lock"));
        Files.createSymbolicLink(data.resolve("carillon"), state);
        for (final String name : names) {
            Files.createDirectories(data.resolve(name).getParent());
            Files.createFile(data.resolve(name));
        }
        return DataDirectoryContents.of(data);
    }

    @Test
    void volumeAsItIsDeliveredHasNothing() throws IOException {
        assertEquals(DataContents.NOTHING, with("lost+found/x", ".snapshot/x", "grastate.dat"));
    }

    @Test
    void installationHasOnlySystemTables() throws IOException {
        assertEquals(DataContents.SYSTEM_TABLES, with("mysql/db.frm", "sys/db.opt", "test/db.opt", "#innodb_redo/x", "ibdata1"));
    }

    @Test
    void anyOtherDatabaseCountsAndSoDoesATableInTest() throws IOException {
        assertEquals(DataContents.DATABASES, with("mysql/db.frm", "shop/db.opt"));
        assertEquals(DataContents.DATABASES, with("mysql/db.frm", "test/t.ibd"));
        assertEquals(DataContents.DATABASES, with("shop/t.ibd"));
    }

    @Test
    void placeholderOfMySqlIsNothingUnlessSomebodyHasStoredData() throws IOException {
        final String placeholder = DataDirectoryContents.PLACEHOLDER + "/db.opt";
        assertEquals(DataContents.NOTHING, with("mysql/general_log.CSV", "mysql.ibd", placeholder));
        assertEquals(DataContents.DATABASES, with("mysql/general_log.CSV", placeholder, "shop/t.ibd"));
        assertEquals(DataContents.DATABASES, with("mysql/general_log.CSV", DataDirectoryContents.PLACEHOLDER + "/t.ibd"));
    }

    @Test
    void firstDataCountsOnlyWhenItsSystemTablesAreInPlace() throws IOException {
        assertEquals(DataContents.NOTHING, with(DataDirectoryContents.INITIALISATION_REQUEST, "shop/t.ibd"));
        assertEquals(DataContents.DATABASES, with(DataDirectoryContents.INITIALISATION_REQUEST, "shop/t.ibd", "mysql/db.frm"));
    }

    @Test
    void neitherEmptyDatabasesNorTheTablesOfAFirstStartCountAsTablesOfUsers(@TempDir final Path volume) throws IOException {
        final Path shop = Files.createDirectory(volume.resolve("shop"));
        Files.createFile(shop.resolve("db.opt"));
        assertFalse(DataDirectoryContents.hasUserTables(volume));
        Files.createFile(shop.resolve("t.ibd"));
        Files.createFile(volume.resolve(DataDirectoryContents.FIRST_DATA));
        assertFalse(DataDirectoryContents.hasUserTables(volume));
        DataDirectoryContents.endFirstStart(volume);
        assertTrue(DataDirectoryContents.hasUserTables(volume));
    }
}
