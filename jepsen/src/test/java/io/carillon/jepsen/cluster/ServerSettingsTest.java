// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.jepsen.environment.Place;
import io.carillon.setup.recipe.Product;
import io.carillon.setup.recipe.Recipe;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ServerSettingsTest {
    private static final List<Place> PLACES = List.of(new Place("n1", "10.0.0.1", List.of()), new Place("n2", "10.0.0.2", List.of()));

    /** What the suite finds to be safe is what users are told to use. */
    @Test
    void theyAreThoseOfTheRecipe() {
        final Map<String, String> serverDefaults = Map.of("default_storage_engine", "InnoDB", "innodb_flush_log_at_trx_commit", "1",
            "innodb_buffer_pool_size", "128M");
        final Map<String, String> advised = new TreeMap<>(serverDefaults);
        advised.putAll(new Recipe(Product.MARIADB).replication(Recipe.PACKAGED_PROVIDER, "mysql").settings());
        advised.keySet().removeAll(List.of("wsrep_provider", "wsrep_sst_method", "wsrep_sst_auth", "proxy_protocol_networks",
            "wsrep_gtid_mode", "wsrep_gtid_domain_id", "log_slave_updates", "innodb_snapshot_isolation"));
        final Map<String, String> tested = new TreeMap<>(ServerSettings.DEFAULTS);
        tested.keySet().removeAll(List.of("wsrep_sst_method", "skip_name_resolve"));
        assertEquals(advised, tested);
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
            "wsrep_cluster_address = gcomm://10.0.0.1,10.0.0.2", "sync_binlog = 0")) {
            assertTrue(text.contains("\n" + line + "\n"), line + " in " + text);
        }
        for (final String unknown : List.of("wsrep_provider =", "wsrep_on", "snapshot_isolation", "[sst]")) {
            assertFalse(text.contains(unknown), text);
        }
    }
}
