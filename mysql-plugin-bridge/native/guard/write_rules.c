// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "write_rules.h"

#include "base/suspects.h"
#include "client_statement.h"
#include "common_globals.h"
#include "dumped_sequences.h"
#include "equal_values.h"
#include "local_tables.h"
#include "mariadb/server_locks.h"
#include "own_kill.h"
#include "server.h"
#include "sql/statement.h"
#include "sql/table_ddl.h"
#include "sql/template.h"
#include "sql/written_tables.h"
#include "stored_values.h"
#include "strict.h"
#include "system_tables.h"
#include "table_facts.h"

#include <string.h>

// Scripts may set binlog_row_image by this number, so no release of the server can change it.
enum { IMAGE_FULL = 2 };
enum { ALWAYS_LOGGED = 16, ER_LOCK_DEADLOCK = 1213 };

#define MAINTENANCE "check checksum analyze optimize repair flush assign_to_keycache preload_keys "

_Atomic uint64_t writes_with_wsrep_off;
_Atomic uint64_t writes_to_local_tables;

static struct {
    void *row_image, *precision;
} variables;

static _Thread_local bool has_spoiled_table;
static _Thread_local bool has_locked_table;

bool write_rules_prepare(void) {
    variables.row_image = mariadb_variable("binlog_row_image");
    variables.precision = mariadb_variable("div_precision_increment");
    return variables.row_image && variables.precision && stored_values_install();
}

// The low half tells, and some series have only that half.
static bool has_own_precision(void *session) {
    return memcmp(mariadb.session_value(variables.precision, session, NULL), mariadb.global_value(variables.precision, session, NULL),
                  sizeof(int)) != 0;
}

bool write_rules_has_other_precision(void *session) {
    return variables.precision && (has_own_precision(session) || common_globals_differ(GLOBAL_PRECISION)); // or the audit plugin is off
}

bool write_rules_create_plain_table(void *session) {
    if (!mariadb_runs(session, "create_table ")) {
        return false;
    }
    const struct statement statement = mariadb_statement(session);
    return !table_ddl_read(&statement).has_expressions;
}

// Its write set names no parent, and has no key of a parent's row either. So it conflicts with no delete there, which misses the cascade.
static bool creates_unchecked_child(void *session) {
    const struct statement statement = mariadb_statement(session);
    return mariadb_runs(session, "create_table ") && mariadb.options(session, OPTION_NO_FOREIGN_KEY_CHECKS) &&
           statement_has(&statement, "REFERENCES ");
}

static bool depends_on_own_precision(void *session, struct object_name table) {
    return has_own_precision(session) && table_facts_dependence(table) & DEPENDS_ON_PRECISION;
}

static bool depends_on_differing(enum common_global global, struct object_name table, int dependence) {
    return common_globals_may_differ(global) && table_facts_dependence(table) & dependence && common_globals_differ(global);
}

static const char *differing_global_of_columns(struct object_name table) {
    return depends_on_differing(GLOBAL_PRECISION, table, DEPENDS_ON_PRECISION) ? "div_precision_increment"
           : depends_on_differing(GLOBAL_TIME_ZONE, table, KEEPS_LOCAL_TIME)   ? "time_zone"
                                                                               : NULL;
}

// The name of a global setting in which the nodes differ, and by which each would compute its own result. NULL if there is none.
static const char *differing_global(void *session, struct object_name table) {
    if (mariadb_runs(session, "create_table ")) {
        const struct statement statement = mariadb_statement(session);
        if (!statement_has(&statement, "ROW_FORMAT ") && common_globals_differ(GLOBAL_ROW_FORMAT)) {
            return "innodb_default_row_format";
        }
    }
    return write_rules_create_plain_table(session) ? NULL : differing_global_of_columns(table);
}

static bool only_locks_rows(void *session) {
    const struct statement statement = mariadb_statement(session);
    return mariadb_runs(session, "select ") && statement_has_pair(&statement, "FOR ", "UPDATE ");
}

static void refuse_tablespace(struct provider *p, void *session) {
    strict_allows_write(p, session, "only this node would discard or import the tablespace. Load the rows by SQL, or do it on each node "
                        "with wsrep_on=OFF");
}

static void refuse_differing(struct provider *p, void *session, struct object_name table, const char *global) {
    strict_allows_write(p, session, "the nodes differ in their global %s, and each would store other data for %s.%s. Give all nodes the "
                        "same value", global, table.database, table.name);
}

static void refuse_precision(struct provider *p, void *session, struct object_name table) {
    strict_allows_write(p, session, "a generated column of %s.%s depends on div_precision_increment, and the other nodes have the global "
                        "value. Give the session that value", table.database, table.name);
}

static void look_again(struct provider *p, void *session, struct object_name table) {
    if (p->options.strictness == STRICTNESS_OFF || table_facts_of(table).engine != ENGINE_INNODB) {
        return;
    }
    *mariadb_choice_of(variables.row_image, session) = IMAGE_FULL;
    const char *differing = differing_global_of_columns(table);
    if (differing) {
        refuse_differing(p, session, table, differing);
    } else if (depends_on_own_precision(session, table)) {
        refuse_precision(p, session, table);
    }
}

void write_rules_look_again(struct provider *p, void *session, struct statement statement) {
    const char *current = mariadb.database(session)->at;
    struct text names = {0};
    written_tables_add(&statement, current ? current : "", &names);
    for (struct object_name table = {0}; names_next(&names, &table.database, &table.name);) {
        if (server_holds_any_table_lock(table.database, table.name)) {
            look_again(p, session, table);
        }
    }
    text_free(&names);
    if (statement_begins_with(&statement, "ALTER ") && statement_has_pair(&statement, "DISCARD IMPORT ", "TABLESPACE ")) {
        refuse_tablespace(p, session);
    }
}

static bool allows_local_write(struct provider *p, void *session, struct object_name table) {
    struct text command = {0};
    template_fill("ALTER TABLE %t ENGINE=InnoDB", table.database, table.name, &command);
    const bool allows = strict_allows_write(p, session, "only this node would get the rows of %s.%s. Run %s, or name the table in "
                                            "carillon.local_tables", table.database, table.name, command.failed ? "ALTER" : command.at);
    text_free(&command);
    return allows;
}

// A write that wsrep_mode replicates has its place in the order by now, and does not come here.
static void write_other_engine(struct provider *p, void *session, struct object_name table, int engine) {
    if ((mariadb_runs(session, "lock_tables ") && local_tables_mode_replicates(engine)) || only_locks_rows(session)) {
        return;
    }
    const enum locality locality = local_tables_locality(p, table);
    if (locality != LOCALITY_NAMED && strcmp(table.database, "mysql") == 0 && engine == ENGINE_ARIA && !mariadb.is_replica(session) &&
        p->options.strictness != STRICTNESS_OFF) {
        system_tables_write(p, session, table, client_statement_is_of_client(session));
        return;
    }
    if (locality != LOCALITY_FORBIDDEN || allows_local_write(p, session, table)) {
        writes_to_local_tables++;
    }
}

static void write_innodb(struct provider *p, void *session, struct object_name table) {
    // An applier keeps the old values of columns that a REPLACE has left out of its row.
    *mariadb_choice_of(variables.row_image, session) = IMAGE_FULL;
    if (!mariadb_runs(session, "create_table ") && table_facts_dependence(table) & STORES_VALUES) {
        stored_values_watch();
    }
    const bool is_imprecise = depends_on_own_precision(session, table) && !write_rules_create_plain_table(session);
    const bool is_filtered = !mariadb.passes(*mariadb.binlog_filter, table.database) && local_tables_locality(p, table) != LOCALITY_NAMED;
    const char *differing = p->options.strictness != STRICTNESS_OFF ? differing_global(session, table) : NULL;
    if ((is_imprecise || differing || is_filtered) && only_locks_rows(session)) {
        return;
    }
    if (is_filtered) {
        strict_allows_write(p, session, "binlog_do_db or binlog_ignore_db keeps the rows of %s.%s from the other nodes. Remove the filter, "
                            "or name the table in carillon.local_tables", table.database, table.name);
    } else if (mariadb.moves_tablespace(session)) {
        refuse_tablespace(p, session);
    } else if (differing) {
        refuse_differing(p, session, table, differing);
    } else if (is_imprecise) {
        refuse_precision(p, session, table);
    } else if (creates_unchecked_child(session)) {
        strict_allows_write(p, session, "a write to the parent could miss the new foreign key on one node. Set foreign_key_checks=1, or "
                            "create the table first, and then fill it");
    } else if (!client_statement_is_in_row_format(session) && mariadb_runs(session, WRITES "load ")) {
        strict_allows_write(p, session, "as text this write could change other rows on other nodes. Set binlog_format=ROW. To compare the "
                            "nodes, use carillon check");
    }
}

static bool is_servers_own_write(const void *session, struct object_name table) {
    return strcmp(table.database, "mysql") == 0 &&
           (!mariadb_runs(session, WRITES "load lock_tables ") || system_tables_is_of_each_server(table.name));
}

// The server opens mysql.func for every DROP FUNCTION whose name has no database. The name ends the statement.
static bool drops_loadable_function(void *session) {
    const struct statement statement = mariadb_statement(session);
    struct lexer lexer = lexer_begin(&statement);
    while (lexer_advance(&lexer) && !token_is(lexer.token, "; ")) {
    }
    struct text name = {0};
    token_add_name(lexer.before, &name);
    const bool drops = !name.failed && !mariadb.lacks_on_database(session, PRIVILEGE_DELETE, "mysql", NULL, NULL, true, true) &&
                       catalog_ask((struct object_name){"", name.at}, "SELECT COUNT(*) FROM mysql.func WHERE LOWER(name) = LOWER(%n)") > 0;
    text_free(&name);
    return drops;
}

// Whether the server has locked that table of its own for DDL that it does not replicate.
static bool is_kept_back(void *session, struct object_name table) {
    return (strcmp(table.name, "proc") == 0 && mariadb_runs(session, "alter_procedure alter_function ")) ||
           (strcmp(table.name, "func") == 0 && mariadb_runs(session, "drop_function ") && drops_loadable_function(session));
}

static void count_write_with_wsrep_off(const struct provider *p, struct object_name table) {
    suspects_add(SUSPICION_UNREPLICATED_WRITE, table.database, table.name);
    const uint64_t count = ++writes_with_wsrep_off;
    if (count <= ALWAYS_LOGGED || (count & (count - 1)) == 0) {
        provider_log(p, WSREP_LOG_INFO, "A session writes %s.%s with wsrep_on=OFF, so the nodes may differ there. That is write %llu of "
                     "this kind", table.database, table.name, (unsigned long long)count);
    }
}

void write_rules_lock(struct provider *p, void *session, struct object_name table, bool is_for_writing) {
    // An open table keeps the precision of the session that has opened it, and then goes to the next session.
    has_spoiled_table |= has_own_precision(session) &&
                         table_facts_dependence(table) & (DEPENDS_ON_PRECISION | FINDS_ROWS_BY_PRECISION);
    has_locked_table = true;
    if (!is_for_writing) {
        return;
    }
    dumped_sequences_end_lock(session);
    if (is_servers_own_write(session, table)) {
        if (mariadb.replicates(session) && is_kept_back(session, table)) {
            mariadb_run_on_all_nodes(session, "mysql", NULL);
        }
        return;
    }
    const struct table_facts facts = table_facts_of(table);
    if (facts.engine == ENGINE_NONE || facts.engine == ENGINE_BLACKHOLE || mariadb_runs(session, MAINTENANCE)) {
        return;
    }
    if (!mariadb.replicates(session)) {
        count_write_with_wsrep_off(p, table);
    } else if (equal_values_hold_counter_of(table)) { // the DDL would abort this transaction anyway, but only after it has drawn a key
        mariadb.abort_transaction(session);
        own_kill(session, KILL_QUERY, ER_LOCK_DEADLOCK, "DDL is numbering the rows of the table; try restarting transaction");
    } else if (facts.is_sequence && client_statement_is_of_client(session) && dumped_sequences_get_row(session, table)) {
        mariadb_run_on_all_nodes(session, table.database, table.name);
    } else if (facts.engine == ENGINE_INNODB) {
        write_innodb(p, session, table);
    } else {
        write_other_engine(p, session, table, facts.engine);
    }
}

// A statement that fails, is prepared, or only describes a table can open that table without a lock.
void write_rules_close_spoiled_tables(void *session, bool has_failed) {
    if (has_spoiled_table || (has_own_precision(session) &&
                              (has_failed || !(has_locked_table || mariadb_runs(session, "begin commit rollback set_option "))))) {
        mariadb.close_unused_tables();
    }
    has_spoiled_table = has_locked_table = false;
}
