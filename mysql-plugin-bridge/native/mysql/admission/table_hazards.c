// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "table_hazards.h"

#include "base/symbols.h"
#include "engine_choice.h"
#include "logged_definitions.h"
#include "long_keys.h"
#include "mariadb/vtable.h"
#include "mysql/apply/bare_keys.h"
#include "mysql/commit/dependence.h"
#include "mysql/commit/evaluation.h"
#include "mysql/node/common_settings.h"
#include "mysql/node/node.h"
#include "mysql/server/errand.h"
#include "mysql/server/errors.h"
#include "mysql/server/settings.h"
#include "mysql/statements/names.h"
#include "numbered_rows.h"
#include "opening.h"
#include "other_engines.h"
#include "sql/table_ddl.h"
#include "strict.h"
#include "upgrade.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

// What the dictionary says of a table. All is empty where there is none.
struct facts {
    const char *database;
    const char *table;
    char engine[NAME_BYTES];
    char counter[NAME_BYTES]; // its AUTO_INCREMENT column
    bool has_identity;
};

static void on_facts(void *context, const char *const *fields) {
    struct facts *facts = context;
    snprintf(facts->engine, sizeof facts->engine, "%s", fields[0]);
    snprintf(facts->counter, sizeof facts->counter, "%s", fields[1]);
    facts->has_identity = *fields[2] == '1';
}

// False: the server shuts down, and the client has its error.
static bool find_facts(const char *database, const char *table, struct facts *facts) {
    *facts = (struct facts){.database = database, .table = table};
    const bool is_answered = errand_select(
        on_facts, facts,
        "SELECT (SELECT engine FROM information_schema.tables WHERE table_schema = ? AND table_name = ?), "
        "MAX(IF(extra LIKE '%auto_increment%', column_name, NULL)), MAX(column_key = 'PRI') "
        "FROM information_schema.columns WHERE table_schema = ? AND table_name = ?", (const char *[]){database, table, database, table});
    if (!is_answered) {
        error_not_ready();
    }
    return is_answered;
}

static bool find_facts_of_first(const struct text *names, struct facts *facts) {
    const char *database = NULL;
    const char *table = NULL;
    *facts = (struct facts){.database = "", .table = ""};
    return !names_next(names, &database, &table) || find_facts(database, table, facts);
}

static bool is_foreign(const char *engine) { return *engine && strcmp(engine, "InnoDB") != 0; }

static void on_name(void *name, const char *const *fields) { snprintf(name, NAME_BYTES, "%s", fields[0]); }

// The engine that the statement gives its table; empty if the table keeps the one that it has. The server takes its default for an engine
// that it lacks, unless it refuses the statement.
static bool find_engine(THD *thread, const struct table_ddl *ddl, char engine[NAME_BYTES]) {
    *engine = 0;
    if (token_spells(ddl->engine, "InnoDB") || token_spells(ddl->engine, "InnoBase")) {
        snprintf(engine, NAME_BYTES, "InnoDB");
    } else if (ddl->engine.kind != TOKEN_END) {
        struct text name = {0};
        token_add_name(ddl->engine, &name);
        const char *known = token_spells(ddl->engine, "HEAP") ? "MEMORY" : token_spells(ddl->engine, "MERGE") ? "MRG_MYISAM" : name.at;
        const bool is_answered = !name.failed && errand_select(on_name, engine, "SELECT engine FROM information_schema.engines WHERE "
                                                               "engine = ? AND support <> 'NO'", (const char *[]){known});
        text_free(&name);
        if (!is_answered) {
            error_not_ready();
            return false;
        }
    }
    if (!*engine && ((ddl->creates && !ddl->copies) || token_spells(ddl->engine, "DEFAULT"))) {
        snprintf(engine, NAME_BYTES, "%s", server.engine_name(server.default_engine(thread)));
    }
    return true;
}

static bool allows_engine(THD *thread, const struct table_ddl *ddl, const struct text *tables) {
    const char *database = NULL;
    const char *table = NULL;
    if (ddl->creates && !ddl->copies && ddl->engine.kind == TOKEN_END && names_next(tables, &database, &table) &&
        !engine_choice_correct_default(thread, database, table)) {
        return false;
    }
    char engine[NAME_BYTES];
    if (!find_engine(thread, ddl, engine)) {
        return false;
    }
    if (!*engine || (ddl->creates && !is_foreign(engine))) {
        return true;
    }
    struct facts facts;
    if (!find_facts_of_first(tables, &facts)) {
        return false;
    }
    if (is_foreign(engine) && other_engines_is_local(facts.database, facts.table) && (ddl->creates || is_foreign(facts.engine))) {
        return other_engines_allow_ddl(thread);
    }
    if (ddl->creates && ddl->if_not_exists && *facts.engine) { // as a dump has it for the server's log tables
        return true;
    }
    if (is_foreign(engine)) {
        server_raise(ER_NOT_SUPPORTED_YET, "Carillon replicates InnoDB only, not %s: use ENGINE=InnoDB. Only a new table that "
                     "carillon.local_tables names gets another engine", engine);
        return false;
    }
    if (is_foreign(facts.engine)) {
        other_engines_refuse(facts.database, facts.table);
        return false;
    }
    return true;
}

// The log tables of database mysql are each server's own.
static bool allows_other_engines(THD *thread, const struct text *tables) {
    for (const char *database = NULL, *table = NULL; names_next(tables, &database, &table);) {
        char engine[NAME_BYTES] = "";
        if (!errand_select(on_name, engine, "SELECT engine FROM information_schema.tables WHERE table_schema = ? AND table_name = ?",
                           (const char *[]){database, table})) {
            error_not_ready();
            return false;
        }
        if (is_foreign(engine) && strcmp(database, "mysql") != 0 && strcmp(database, "performance_schema") != 0) {
            return other_engines_allow_ddl(thread);
        }
    }
    return true;
}

// No statement can give a copy another engine than that of its model.
static bool allows_foreign_model(THD *thread, const struct facts *model, const struct text *tables) {
    const char *database = NULL;
    const char *table = NULL;
    if (names_next(tables, &database, &table) && other_engines_is_local(database, table)) {
        return other_engines_allow_ddl(thread);
    }
    server_raise(ER_NOT_SUPPORTED_YET, "Carillon replicates InnoDB only, and %s.%s is %s: write out the columns, or name the new table in "
                 "carillon.local_tables. With wsrep_on=OFF the statement runs on this server alone", model->database, model->table,
                 model->engine);
    return false;
}

static bool allows_temporary_model(const struct open_table *temporary, const struct facts *model) {
    if (!temporary || *temporary->handler != vtable_methods(SYMBOL_HANDLER_VTABLE)) {
        server_raise(ER_NOT_SUPPORTED_YET, "Carillon replicates InnoDB only, and a copy of %s.%s may get another engine. Write out the "
                     "definition that SHOW CREATE TABLE gives, or use CREATE TABLE ... SELECT", model->database, model->table);
        return false;
    }
    return !node_has_older_peer() ||
           strict_allows("A member with Carillon 1.0.0 could give a copy of temporary table %s.%s other defaults. Write out the definition "
                         "that SHOW CREATE TABLE gives", model->database, model->table);
}

static bool allows_model(THD *thread, const struct statement *statement, const char *database, const struct text *tables) {
    struct text model = {0};
    statement_add_model(statement, database, &model);
    names_fold(&model);
    struct facts facts;
    bool ok = find_facts_of_first(&model, &facts);
    const struct open_table *temporary = ok ? server.find_temporary(thread, facts.database, facts.table) : NULL;
    if (temporary || (ok && strcasecmp(facts.database, "information_schema") == 0)) {
        ok = allows_temporary_model(temporary, &facts);
    } else if (ok && is_foreign(facts.engine)) {
        ok = allows_foreign_model(thread, &facts, tables);
    }
    text_free(&model);
    return ok;
}

// With a table of another engine in it the statement is not atomic, and has happened before the cluster can be asked.
static bool allows_renaming(const struct text *tables) {
    struct facts foreign = {0};
    bool has_innodb = false;
    for (const char *database = NULL, *table = NULL; names_next(tables, &database, &table);) {
        struct facts facts;
        if (!find_facts(database, table, &facts)) {
            return false;
        }
        has_innodb |= *facts.engine && !is_foreign(facts.engine);
        foreign = is_foreign(facts.engine) ? facts : foreign;
    }
    if (has_innodb && *foreign.engine) {
        server_raise(ER_NOT_SUPPORTED_YET, "Carillon replicates InnoDB only, and %s.%s is %s: rename that table by a statement of its own",
                     foreign.database, foreign.table, foreign.engine);
    }
    return !has_innodb || !*foreign.engine;
}

// The tables of database mysql that a server reads at its start. A dump drops and creates them, which is allowed.
#define SYSTEM_TABLES                                                                                                                      \
    "columns_priv component db default_roles engine_cost func global_grants gtid_executed password_history plugin procs_priv "             \
    "proxies_priv role_edges server_cost servers tables_priv user "

static bool allows_system_tables(const struct statement *statement, const struct table_ddl *ddl, const struct text *tables) {
    const bool reshapes = statement_begins_with(statement, "RENAME ") || (statement_begins_with(statement, "ALTER ") && ddl->computes_rows);
    for (const char *database = NULL, *table = NULL; names_next(tables, &database, &table);) {
        const struct token name = {TOKEN_WORD, table, strlen(table)};
        if (strcmp(database, "mysql") != 0) {
            continue;
        }
        if (token_is(name, "general_log slow_log ") && (reshapes || statement_begins_with(statement, "DROP "))) {
            return strict_allows("Each server has its own mysql.%s, and this statement would not reach the others. Run SET wsrep_on=OFF "
                                 "and then this statement on every node", table);
        }
        if (token_is(name, SYSTEM_TABLES) && reshapes) {
            return strict_allows("A server can crash if mysql.%s is not as it expects, and here all nodes would. Try the statement on "
                                 "one node after SET wsrep_on=OFF, and then run it in the same way on each other node", table);
        }
    }
    return true;
}

// It does not wait for a lock, which the asking client itself may hold. The table is opened under the server's sql_mode: see opening.h.
static bool is_empty(struct sql *sql, void *context) {
    const struct facts *facts = context;
    struct text table = {0};
    text_quote(&table, '`', facts->database);
    text_format(&table, ".");
    text_quote(&table, '`', facts->table);
    char *row = NULL;
    if (!table.failed && sql_run(sql, "SET sql_mode = DEFAULT, lock_wait_timeout = 1, " SQL_OPENS_AS_CLIENTS)) {
        row = sql_value(sql, "SELECT 1 FROM %s LIMIT 1", table.at);
    }
    const bool is = row && !*row;
    free(row);
    text_free(&table);
    if (!sql_reset(sql)) {
        sql_close(sql);
    }
    return is;
}

// A server numbers rows in the order in which it has stored them, and from its own counter if the table has one.
static bool allows_numbering(THD *thread, const struct statement *statement, const struct table_ddl *ddl, const struct text *tables) {
    struct facts facts;
    if (!find_facts_of_first(tables, &facts)) {
        return false;
    }
    numbered_rows_use_one_thread(thread);
    const bool keeps_counter = *facts.counter && !ddl->sets_counter && !table_ddl_drops_column(statement, facts.counter);
    if (strcmp(facts.engine, "InnoDB") != 0 || server.find_temporary(thread, facts.database, facts.table) ||
        token_spells(ddl->numbered, facts.counter) || (facts.has_identity && !keeps_counter)) {
        return true;
    }
    const int64_t looked_at = monitor_reached(&node_provider()->commit);
    if (errand_run(is_empty, &facts)) {
        *session_value(thread, SESSION_SAW_EMPTY_TABLE_AT) = (uint64_t)looked_at;
        return true;
    }
    if (node_has_older_peer() || *session_value(thread, SESSION_LOCKED_WITH)) {
        return strict_allows("Under LOCK TABLES, or while a member has Carillon 1.0.0, each node would give the rows of %s.%s other "
                             "numbers. Run UNLOCK TABLES first, or upgrade that member", facts.database, facts.table);
    }
    char trigger[NAME_BYTES] = "";
    if (!facts.has_identity && !errand_select(on_name, trigger, "SELECT trigger_name FROM information_schema.triggers WHERE "
                                              "event_object_schema = ? AND event_object_table = ? AND event_manipulation = 'UPDATE'",
                                              (const char *[]){facts.database, facts.table})) {
        error_not_ready();
        return false;
    }
    if (*trigger) {
        return strict_allows("Table %s.%s has no primary key, and trigger %s keeps the nodes from giving its rows one order. Drop the "
                             "trigger, and create it again after this statement", facts.database, facts.table, trigger);
    }
    return numbered_rows_watch(thread, (struct numbered_table){facts.database, facts.table, !facts.has_identity, keeps_counter});
}

struct inquiry {
    const char *database;
    const char *table;
    const struct statement *statement;
    struct dependence found;
};

static bool inquire(struct sql *sql, void *context) {
    struct inquiry *inquiry = context;
    return dependence_read(sql, inquiry->database, inquiry->table, inquiry->statement, &inquiry->found);
}

// The variables under which appliers could miss the rows that the statement leaves, since `added` are those of its expressions.
static unsigned variables_of_search(const struct statement *statement, const struct table_ddl *ddl, const struct dependence *found,
                                    unsigned added) {
    if (ddl->creates ? ddl->has_key : found->has_identity && !statement_has(statement, "PRIMARY ")) {
        return found->is_found_by_bare_key && bare_keys_are_possible() ? 0 : found->of_search;
    }
    const bool adds_column = statement_has_pair(statement, "AS ", "( ");
    return adds_column ? found->of_columns | added : ddl->changes_keys ? found->of_columns : found->of_search;
}

// DDL that builds a table or an index computes expressions as a write does, and the same rules hold: see guidance.c. The definition that
// will result is not known yet, so between nodes that differ a change of keys or a new virtual value counts as a use of every expression.
static bool allows_variables(THD *thread, const struct statement *statement, const struct table_ddl *ddl, const struct text *tables) {
    const struct evaluation evaluation = evaluation_of_session(thread);
    struct inquiry inquiry = {.statement = statement};
    const unsigned differences = common_settings_differences();
    if ((!evaluation_unlike_server(&evaluation, UINT_MAX) && !differences) || !ddl->computes_rows) {
        return true;
    }
    while (names_next(tables, &inquiry.database, &inquiry.table)) {
        if (!errand_run(inquire, &inquiry)) {
            error_not_ready();
            return false;
        }
        const struct dependence *found = &inquiry.found;
        const unsigned added = !ddl->has_expressions ? 0 : found->of_statement | (ddl->selects ? 1U << VARIABLE_TIME_ZONE : 0);
        const bool keeps_ways = !ddl->has_virtual_values && (ddl->creates ? ddl->has_key : found->has_identity && !ddl->changes_keys);
        const unsigned variables = keeps_ways ? found->of_indexes | found->of_search : found->of_all | added;
        const char *own = evaluation_unlike_server(&evaluation, variables_of_search(statement, ddl, found, added));
        if (own && !strict_allows("The nodes may find the rows of %s.%s by an expression that depends on %s, so this statement needs the "
                                  "global value of that. Set it", inquiry.database, inquiry.table, own)) {
            return false;
        }
        const bool uses_system_zone =
            (found->of_all | found->of_checks | added) >> VARIABLE_TIME_ZONE & 1 && evaluation_has_system_zone(&evaluation);
        const unsigned concerned = common_settings_of_variables(variables) | (unsigned)uses_system_zone << COMMON_SYSTEM_TIME_ZONE |
                                   opening_settings_of_table(inquiry.database, inquiry.table, differences) |
                                   (ddl->has_expressions ? opening_settings_of_ddl(statement) : 0);
        if (!common_settings_allow(concerned, "an expression that this statement computes")) {
            return false;
        }
        if (!statement_begins_with(statement, "OPTIMIZE ")) {
            break; // the others are parents, or new names
        }
    }
    return true;
}

// Only the copying algorithm of the origin begins at that number.
static bool allows_insert_id(THD *thread) {
    return server_computed_number(thread, VARIABLE_INSERT_ID) == 0 ||
           strict_allows("This node would number the rows from the session's insert_id, and the other nodes would not. Run SET insert_id = "
                         "0, and use the option AUTO_INCREMENT = n");
}

static bool allows_text(THD *thread, const struct table_ddl *ddl) {
    if (ddl->moves_files) {
        server_raise(ER_NOT_SUPPORTED_YET, "Carillon does not replicate files of tablespaces: load the rows instead");
        return false;
    }
    if (ddl->creates && server.binlog_format(thread) != BINLOG_FORMAT_ROW) {
        server_raise(ER_NOT_SUPPORTED_YET, "Carillon does not replicate statements: SET binlog_format = ROW");
        return false;
    }
    const struct token in_generator = ddl->varying_generator;
    return (!ddl->names_directory ||
            strict_allows("A node that lacks the DATA DIRECTORY would leave the cluster. Leave it out; or give it to all nodes, also in "
                          "innodb_directories, and set wsrep_strict_mode=PERMISSIVE for this statement")) &&
           (in_generator.kind == TOKEN_END ||
            strict_allows("Each node would compute its own values of %.*s(). Use an ordinary column, and fill it by a default or a trigger",
                          (int)in_generator.length, in_generator.at));
}

bool table_hazards_allow_defaults(const struct statement *statement) {
    const struct token function = table_ddl_read(statement).varying_default;
    return function.kind == TOKEN_END ||
           strict_allows("Each node would fill the new column with its own values of %.*s(). Add the column without the default, UPDATE "
                         "its rows, and then run ALTER COLUMN ... SET DEFAULT", (int)function.length, function.at);
}

static bool alters_temporary_table(THD *thread, const struct statement *statement, const struct text *tables) {
    const char *database = NULL;
    const char *table = NULL;
    return statement_begins_with(statement, "ALTER ") && names_next(tables, &database, &table) &&
           server.find_temporary(thread, database, table);
}

bool table_hazards_allow(THD *thread, const struct statement *statement, const char *database) {
    const struct table_ddl ddl = table_ddl_read(statement);
    struct text tables = {0};
    names_of_ddl(STATEMENT_TABLE, statement, database, &tables);
    const bool is_own = alters_temporary_table(thread, statement, &tables);
    bool ok = (is_own || allows_engine(thread, &ddl, &tables)) && allows_text(thread, &ddl) &&
              (is_own || ddl.creates || statement_is_maintenance(statement) || allows_other_engines(thread, &tables)) &&
              (!ddl.copies || allows_model(thread, statement, database, &tables)) &&
              (!statement_begins_with(statement, "RENAME ") || allows_renaming(&tables)) &&
              (ddl.numbered.kind == TOKEN_END || (allows_insert_id(thread) && allows_numbering(thread, statement, &ddl, &tables))) &&
              allows_variables(thread, statement, &ddl, &tables) && allows_system_tables(statement, &ddl, &tables) &&
              upgrade_allows_rebuild(statement, database);
    if (ok && ddl.creates && !ddl.copies && !ddl.has_key && !server_flag(thread, VARIABLE_GENERATES_KEYS)) {
        strict_warn("The table has no primary key. In a cluster each UPDATE or DELETE of it conflicts with all its other writers, and the "
                    "other nodes scan it for the rows");
    }
    ok = ok && long_keys_watch(thread, &ddl, &tables);
    if (ok && (ddl.selects || ddl.copies)) {
        logged_definitions_make_plain(thread);
    }
    text_free(&tables);
    return ok;
}
