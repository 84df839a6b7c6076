// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.jepsen.environment.Place;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class ServerSettingsTest {
    private static final List<Place> PLACES = List.of(new Place("n1", "10.0.0.1", List.of()), new Place("n2", "10.0.0.2", List.of()));

    /** What the suite finds to be safe is what users are told to use. */
    @Test
    void theyAreThoseOfTheQuickstart() throws IOException {
        final Map<String, String> quickstart = new TreeMap<>();
        Pattern.compile("(?m)^([a-z_]+) += (\\S+)$").matcher(Files.readString(Path.of("../quickstart"))).results()
            .forEach(setting -> quickstart.put(setting.group(1), setting.group(2)));
        assertTrue(quickstart.size() > 15, quickstart::toString);
        ServerSettings.DEFAULTS.forEach((name, value) -> assertEquals(quickstart.get(name), value, name));
    }

    @Test
    void whatIsAskedForReplacesThemAndOptionsAreAdded() {
        final String text = ServerSettings.text(PLACES.get(1), PLACES, Path.of("/d"), Path.of("/p.so"),
            Map.of("innodb_snapshot_isolation", "OFF", "wsrep_provider_options", "gcs.fc_limit=7"));
        assertTrue(text.contains("\ninnodb_snapshot_isolation = OFF\n"), text);
        assertTrue(text.contains("\nwsrep_cluster_address = gcomm://10.0.0.1,10.0.0.2\n"), text);
        assertTrue(text.contains("ist.recv_addr=10.0.0.2;gcs.fc_limit=7\"\n"), text);
    }

    @Test
    void mySqlGetsThePluginsAndNothingThatOnlyMariaDbKnows() {
        final String text = ServerSettings.mySqlText(PLACES.get(1), PLACES, Path.of("/d"), Path.of("/plugins"), Map.of("sync_binlog", "0"));
        assertTrue(text.startsWith("[mysqld]\n"), text);
        for (final String line : List.of("plugin_dir = /plugins", "plugin_load_add = libcarillon_mysql.so;mysql_clone.so", "server_id = 2",
            "wsrep_snapshot_isolation = ON", "wsrep_cluster_address = gcomm://10.0.0.1,10.0.0.2", "sync_binlog = 0")) {
            assertTrue(text.contains("\n" + line + "\n"), line + " in " + text);
        }
        for (final String unknown : List.of("wsrep_provider =", "wsrep_on", "innodb_snapshot_isolation", "[sst]")) {
            assertFalse(text.contains(unknown), text);
        }
    }
}
