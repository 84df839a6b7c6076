// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.backup.repository.BaseFacts;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DataSettingsTest {
    @Test
    void keepsNeitherAPasswordNorThePathsOfTheLiveData() {
        assertEquals(Map.of("innodb_data_file_path", "ibdata1:1G;ibdata2:1G:autoextend", "sql_mode", ""),
            DataSettings.choose(Map.of("innodb_data_file_path", "/a/ibdata1:1G;/b/c/ibdata2:1G:autoextend", "innodb_undo_directory", "/a",
                "file_key_management_filekey", "secret", "sql_mode", "", "wsrep_mode", ""), true));
    }

    @Test
    void givesAServerOnlyKnownOptions() {
        final BaseFacts base =
            new BaseFacts(1, 1, 0, "n1", "", "", "", 0, Map.of("time_zone", "+01:00", "init_file", "/x", "TZ", "CET"), true);
        assertEquals(List.of("--loose-default_time_zone=+01:00"), DataSettings.serverOptions(base));
        assertEquals(Map.of("TZ", "CET"), DataSettings.environment(base));
    }
}
