// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "requirements.h"

#include "base/options.h"
#include "guard/local_tables.h"
#include "mysql/server/settings.h"
#include "node.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const struct {
    const char *condition;
    const char *remedy;
} required[] = {
    {"@@log_bin", "it has no binary log. Remove skip-log-bin from my.cnf"},
    {"@@gtid_mode = 'ON'", "gtid_mode is not ON. Set gtid_mode=ON and enforce_gtid_consistency=ON in my.cnf"},
    {"@@global.binlog_format = 'ROW'", "binlog_format is not ROW. Remove it from my.cnf"},
    {"@@global.binlog_row_image = 'FULL'", "binlog_row_image is not FULL. Remove it from my.cnf"},
    {"@@global.binlog_row_value_options = ''", "binlog_row_value_options is set. Remove it from my.cnf"},
    {"NOT @@global.binlog_transaction_compression", "binlog_transaction_compression is ON. Remove it from my.cnf"},
    {"@@binlog_error_action = 'ABORT_SERVER'", "binlog_error_action is not ABORT_SERVER. Remove it from my.cnf"},
    {"NOT @@super_read_only", "super_read_only is ON, which also refuses what other nodes write. Use read_only"},
    {"@@performance_schema", "performance_schema is OFF, so nobody sees who is in the way of a write set. Remove that from my.cnf"},
    {"(SELECT enabled = 'YES' FROM performance_schema.setup_instruments WHERE name = 'wait/lock/metadata/sql/mdl')",
     "the instrument wait/lock/metadata/sql/mdl is off, so nobody sees who is in the way of a write set. Remove that from my.cnf"},
    {"EXISTS (SELECT 1 FROM information_schema.plugins WHERE plugin_name = 'clone' AND plugin_status = 'ACTIVE')",
     "it lacks the clone plugin, by which nodes give each other snapshots. Set plugin-load-add=mysql_clone.so in my.cnf"},
    {"NOT EXISTS (SELECT 1 FROM information_schema.plugins WHERE plugin_name = 'group_replication' AND plugin_status = 'ACTIVE')",
     "it has the plugin group_replication. Uninstall that, or set group_replication=OFF in my.cnf"},
};

static void on_log_status(void *context, const char *const *fields) { *(bool *)context = *fields[2] || *fields[3]; }

// A remedy begins with its variable. That may have been persisted before the server was a node, and my.cnf does not override it then.
static void fail_with_remedy(struct sql *sql, const char *remedy) {
    const int length = (int)strcspn(remedy, " ");
    char *persisted = sql_value(sql, "SELECT 1 FROM performance_schema.persisted_variables WHERE variable_name = '%.*s'", length, remedy);
    if (persisted && *persisted) {
        node_fail("%s. It is persisted: start the server once with --wsrep-cluster-address= and run RESET PERSIST %.*s", remedy, length,
                  remedy);
    } else {
        node_fail("%s", remedy);
    }
    free(persisted);
}

bool requirements_hold(struct sql *sql) {
    for (size_t i = 0; i < sizeof required / sizeof *required; i++) {
        char *holds = sql_value(sql, "SELECT %s", required[i].condition);
        const bool ok = holds && strcmp(holds, "1") == 0;
        if (!ok && holds) {
            fail_with_remedy(sql, required[i].remedy);
        } else if (!ok) {
            node_fail("%s", sql->message);
        }
        free(holds);
        if (!ok) {
            return false;
        }
    }
    bool is_filtered = false;
    if (!sql_select(sql, on_log_status, &is_filtered, server.version < 80200 ? "SHOW MASTER STATUS" : "SHOW BINARY LOG STATUS")) {
        node_fail("%s", sql->message);
        return false;
    }
    if (is_filtered) {
        node_fail("binlog-do-db or binlog-ignore-db would hide changes from the other nodes. Remove them from my.cnf");
    }
    return !is_filtered;
}

struct search {
    const char *local_tables;
    char found[sizeof ((struct sql *)0)->message];
};

static void on_other_engine(void *context, const char *const *fields) {
    struct search *search = context;
    if (local_tables_match(search->local_tables, (struct object_name){fields[0], fields[1]}) != LOCALITY_NAMED) {
        snprintf(search->found, sizeof search->found, "%s.%s is %s", fields[0], fields[1], fields[2]);
    }
}

bool requirements_hold_for_data(struct sql *sql) {
    char *local_tables = options_find(settings.provider_options, "carillon.local_tables");
    struct search search = {.local_tables = local_tables ? local_tables : "none"};
    const bool is_answered = sql_select(sql, on_other_engine, &search, "SELECT table_schema, table_name, engine FROM "
                                        "information_schema.tables WHERE engine <> 'InnoDB' AND table_schema NOT IN ('mysql', "
                                        "'performance_schema')");
    if (!is_answered) {
        node_fail("%s", sql->message);
    } else if (*search.found) {
        node_fail("table %s, and other nodes would get no rows of it. Start the server with --wsrep-cluster-address=, and convert all "
                  "such tables with ALTER TABLE ... ENGINE=InnoDB", search.found);
    }
    free(local_tables);
    return is_answered && !*search.found;
}
