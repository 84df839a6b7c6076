// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import io.carillon.backup.repository.BaseFacts;
import io.carillon.sql.StepFailure;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The settings of a server without which its data cannot be opened, or with other values of which write sets have another effect. */
public final class DataSettings {
    /** No option of the server, but a verification must know which tables no write set changes. */
    public static final String LOCAL_TABLES = "carillon.local_tables";
    private static final String SYSTEM_ZONE = "TZ";
    private static final String PLUGINS = "plugin_load_add";
    private static final String KEY_PASSWORD = "file_key_management_filekey";
    private static final List<String> OF_BOTH = List.of("innodb_page_size", "innodb_data_file_path", "lower_case_table_names", "time_zone",
        "character_set_server", "collation_server", "sql_mode", "div_precision_increment", "lc_time_names", "block_encryption_mode",
        "explicit_defaults_for_timestamp", "default_storage_engine", "innodb_default_row_format", "innodb_file_per_table",
        "innodb_strict_mode", "innodb_ft_min_token_size", "innodb_ft_max_token_size", "innodb_ft_enable_stopword",
        "innodb_ft_server_stopword_table", "ft_min_word_len", "ft_max_word_len", "max_allowed_packet", "automatic_sp_privileges",
        "log_bin_trust_function_creators");
    private static final List<String> OF_MARIADB = List.of("innodb_undo_tablespaces", "aria_block_size", "old_mode",
        "character_set_collations", "mysql56_temporal_format", "system_versioning_alter_history", "innodb_compression_algorithm",
        "innodb_compression_default", "wsrep_mode", "wsrep_gtid_mode", "wsrep_gtid_domain_id", "slave_run_triggers_for_rbr",
        "slave_type_conversions", "innodb_encrypt_tables", "innodb_encrypt_log", "innodb_default_encryption_key_id", "aria_encrypt_tables",
        "file_key_management_filename", KEY_PASSWORD, "file_key_management_encryption_algorithm", "file_key_management_digest",
        "file_key_management_use_pbkdf2");
    private static final List<String> OF_MYSQL = List.of("ngram_token_size", "partial_revokes", "replica_type_conversions",
        "default_table_encryption", "innodb_redo_log_encrypt", "innodb_undo_log_encrypt", "restrict_fk_on_non_standard_key");
    /** For all others the empty value is the default, and some refuse it as an option. */
    private static final Set<String> MAY_BE_EMPTY = Set.of("sql_mode", "old_mode", "character_set_collations");

    private DataSettings() {
    }

    static Map<String, String> of(final OwnServer node) throws IOException {
        final Map<String, String> settings = choose(node.variables(), node.isMariaDb());
        if (node.isMariaDb()) {
            // The plugins that mysql.plugin lists are loaded by the data itself.
            final String libraries = node.query("SELECT DISTINCT plugin_library FROM information_schema.plugins "
                + "WHERE plugin_status = 'ACTIVE' AND plugin_library NOT IN (SELECT dl FROM mysql.plugin) AND plugin_library IS NOT NULL "
                + "AND (plugin_type IN ('ENCRYPTION', 'AUTHENTICATION', 'STORAGE ENGINE', 'DATA TYPE', 'FTPARSER') "
                + "OR plugin_name LIKE 'provider%')").stream().map(row -> row.text("plugin_library")).collect(Collectors.joining(";"));
            if (!libraries.isEmpty()) {
                settings.put(PLUGINS, libraries);
            }
        } else if (!node.query("SELECT 1 FROM information_schema.plugins WHERE plugin_name = 'mysql_native_password' "
            + "AND plugin_status = 'ACTIVE'").isEmpty()) {
            settings.put("mysql_native_password", "ON");
        }
        try {
            node.session().providerOption(LOCAL_TABLES).ifPresent(tables -> settings.put(LOCAL_TABLES, tables));
        } catch (final StepFailure failure) {
            throw new IOException(failure.getMessage(), failure);
        }
        settings.put(SYSTEM_ZONE, node.systemZone());
        return settings;
    }

    static Map<String, String> choose(final Map<String, String> variables, final boolean isMariaDb) {
        final Map<String, String> settings = new TreeMap<>(variables);
        settings.keySet().removeIf(name -> !OF_BOTH.contains(name) && !(isMariaDb ? OF_MARIADB : OF_MYSQL).contains(name));
        settings.entrySet().removeIf(setting -> setting.getValue().isEmpty() && !MAY_BE_EMPTY.contains(setting.getKey()));
        // Both tools put the system tablespace into the copy's own directory.
        settings.computeIfPresent("innodb_data_file_path", (_, files) -> files.replaceAll("[^;]*/", ""));
        // A password must not reach a command line, but the name of its file may.
        settings.computeIfPresent(KEY_PASSWORD, (_, password) -> password.startsWith("FILE:") ? password : null);
        return settings;
    }

    /** The settings as options of a server. Other names are left out, since whoever can write to a place can write a manifest. */
    public static List<String> serverOptions(final BaseFacts base) {
        return Stream.of(List.of(PLUGINS, "mysql_native_password"), OF_BOTH, OF_MARIADB, OF_MYSQL).flatMap(List::stream)
            .filter(base.settings()::containsKey)
            .map(name -> "--loose-" + (name.equals("time_zone") ? "default_time_zone" : name) + "=" + base.settings().get(name)).toList();
    }

    /** What the environment of a server needs, so that the time zone SYSTEM means what it meant on the node. */
    public static Map<String, String> environment(final BaseFacts base) {
        final String zone = base.settings().get(SYSTEM_ZONE);
        return zone == null ? Map.of() : Map.of(SYSTEM_ZONE, zone);
    }
}
