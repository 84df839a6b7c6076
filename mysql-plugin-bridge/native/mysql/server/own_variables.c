// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "own_variables.h"

#include "sql/statement.h"

#include <string.h>

// Each exception is the beginning of a name.
static const char *const EXCEPTIONS[] = {
    // The statement's event has these, if they matter. Its text has a generated key.
    "sql_mode", "time_zone", "timestamp", "lc_time_names", "character_set_", "collation_", "default_collation_for_utf8mb4",
    "auto_increment_", "foreign_key_checks", "unique_checks", "explicit_defaults_for_timestamp", "sql_require_primary_key",
    "default_table_encryption", "sql_generate_invisible_primary_key",
    // The origin has passed these checks and limits, with which the statement could only fail on an applier alone.
    "innodb_strict_mode", "sql_safe_updates", "restrict_fk_on_non_standard_key", "max_execution_time", "max_join_size", "sql_big_selects",
    "sql_select_limit", "parser_max_mem_size", "connection_memory_", "global_connection_memory_", "max_points_in_geometry",
    "low_priority_updates",
    // These are about the node's own logs and replication.
    "wsrep_", "binlog_", "log_", "sql_log_", "gtid_", "rbr_exec_mode", "original_", "immediate_", "pseudo_", "require_row_format",
    "group_replication_", "long_query_time", "min_examined_row_limit", "profiling", "debug",
    // These are about the connection, its transactions and its earlier statements.
    "net_", "session_track_", "resultset_metadata", "show_", "max_user_connections", "external_user", "proxy_user", "autocommit",
    "transaction_", "completion_type", "xa_", "error_count", "warning_count", "identity", "insert_id", "last_insert_id", "rand_seed",
    "statement_id",
    // A plan changes no result, and each version has other choices.
    "optimizer_"};
static const char *const EXCEPTED_PARTS[] = {"timeout", "tmpdir", "password", "secret"};

static bool stays_behind(const char *name) {
    bool stays = false;
    for (size_t i = 0; !stays && i < sizeof EXCEPTIONS / sizeof *EXCEPTIONS; i++) {
        stays = *name == *EXCEPTIONS[i] && strncmp(name, EXCEPTIONS[i], strlen(EXCEPTIONS[i])) == 0;
    }
    for (size_t i = 0; !stays && i < sizeof EXCEPTED_PARTS / sizeof *EXCEPTED_PARTS; i++) {
        stays = strstr(name, EXCEPTED_PARTS[i]) != NULL;
    }
    return stays;
}

static void on_variable(void *pairs, const char *const *row) {
    if (!stays_behind(row[0])) {
        names_add(pairs, row[0], row[1]);
    }
}

bool own_variables_read(struct sql *sql, uint32_t session_id, struct text *pairs) {
    return sql_select(sql, on_variable, pairs,
                      "SELECT variable_name, variable_value FROM performance_schema.variables_by_thread WHERE thread_id = "
                      "(SELECT thread_id FROM performance_schema.threads WHERE processlist_id = %u)", session_id);
}
