// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "definitions.h"

#include "shown_table.h"
#include "sql/statement.h"
#include "sql/table_ddl.h"
#include "sql/template.h"

#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

enum { ER_BAD_DB_ERROR = 1049, ER_NO_SUCH_TABLE = 1146, ER_TRG_DOES_NOT_EXIST = 1360 };
enum { MARIADB = 1, MYSQL = 2, BOTH = 3 };
// A statement for which a query is made.
enum occasion { ALWAYS, CREATES, DROPS, KEEPS, SETS_PASSWORD };

#define OF_TABLE " WHERE table_schema = %d AND table_name = %n"
#define IS_ACCOUNT(user, host) user " = %d AND " host " IN (LOWER(%n), IF(%n = '%%', '', %n))"
#define OF_ACCOUNT " WHERE " IS_ACCOUNT("user", "host")
#define OF_TRIGGER "SELECT event_object_table, event_manipulation, action_timing, action_order, action_statement, sql_mode, definer, " \
                   "character_set_client, collation_connection, database_collation FROM information_schema.triggers WHERE trigger_name = %n"

// MySQL's client still has the locks of its object when the digest is made, unless that is a table. Its information schema needs none.
// No query takes a time stamp, a grantor, or the status and originator of an event: each node has its own.
static const struct question {
    enum object_kind kind;
    int servers;
    enum occasion occasion;
    const char *text;
    size_t fields; // 0: all. Later ones depend on whether this node's system tables are upgraded yet
} queries[] = {
    {OBJECT_VIEW, MARIADB, ALWAYS, "SHOW CREATE TABLE %t", 0},
    {OBJECT_VIEW, MYSQL, ALWAYS, "SELECT view_definition, check_option, definer, security_type, character_set_client, collation_connection "
                                 "FROM information_schema.views" OF_TABLE, 0},
    {OBJECT_TRIGGER, MARIADB, DROPS, "SHOW CREATE TRIGGER %t", 2},
    {OBJECT_TRIGGER, MARIADB, KEEPS, OF_TRIGGER " AND event_object_schema = %d", 0},
    {OBJECT_TRIGGER, MYSQL, ALWAYS, OF_TRIGGER " AND trigger_schema = %d", 0},
    {OBJECT_ROUTINE, MARIADB, ALWAYS, "SELECT type, sql_data_access, is_deterministic, security_type, param_list, returns, HEX(body), "
                                      "definer, sql_mode, comment, character_set_client, collation_connection, db_collation, aggregate "
                                      "FROM mysql.proc WHERE db = %d AND name = %n", 0},
    {OBJECT_ROUTINE, MYSQL, ALWAYS, "SELECT routine_type, dtd_identifier, collation_name, routine_definition, is_deterministic, "
                                    "sql_data_access, security_type, sql_mode, routine_comment, definer, character_set_client, "
                                    "collation_connection, database_collation FROM information_schema.routines "
                                    "WHERE routine_schema = %d AND routine_name = %n", 0},
    {OBJECT_ROUTINE, MYSQL, KEEPS, "SELECT routine_type, ordinal_position, parameter_mode, parameter_name, dtd_identifier, collation_name "
                                   "FROM information_schema.parameters WHERE specific_schema = %d AND specific_name = %n", 0},
    {OBJECT_ROUTINE, BOTH, CREATES, "SELECT user, host, routine_type, proc_priv FROM mysql.procs_priv "
                                    "WHERE db = %d AND routine_name = %n", 0},
    {OBJECT_EVENT, MARIADB, ALWAYS, "SELECT HEX(body), definer, execute_at, interval_value, interval_field, starts, ends, on_completion, "
                                    "sql_mode, comment, time_zone, character_set_client, collation_connection, db_collation "
                                    "FROM mysql.event WHERE db = %d AND name = %n", 0},
    {OBJECT_EVENT, MYSQL, ALWAYS, "SELECT event_definition, definer, CONCAT(execute_at), interval_value, interval_field, CONCAT(starts), "
                                  "CONCAT(ends), on_completion, sql_mode, event_comment, time_zone, character_set_client, "
                                  "collation_connection, database_collation FROM information_schema.events "
                                  "WHERE event_schema = %d AND event_name = %n", 0},
    {OBJECT_DATABASE, MARIADB, ALWAYS, "SHOW CREATE DATABASE %b", 0},
    // DROP DATABASE can fail when it has dropped some objects.
    {OBJECT_DATABASE, MARIADB, DROPS, "SHOW TABLES FROM %b", 0},
    {OBJECT_DATABASE, MARIADB, DROPS, "SELECT name FROM mysql.proc WHERE db = %d", 0},
    {OBJECT_DATABASE, MARIADB, DROPS, "SELECT name FROM mysql.event WHERE db = %d", 0},
    {OBJECT_DATABASE, MYSQL, ALWAYS, "SELECT default_collation_name, default_encryption FROM information_schema.schemata "
                                     "WHERE schema_name = %d", 0},
    {OBJECT_DATABASE, MYSQL, KEEPS, "SELECT options FROM information_schema.schemata_extensions WHERE schema_name = %d", 0},
    // GRANT ALL during an upgrade gives the privileges of a newer series only on the nodes that have them. The time 0 marks an expiry.
    {OBJECT_ACCOUNT, MARIADB, ALWAYS, "SELECT host, CAST(JSON_VALUE(priv, '$.access') AS UNSIGNED) & (1 << 38) - 1, "
                                      "JSON_VALUE(priv, '$.password_last_changed') <=> '0', JSON_REMOVE(priv, '$.access', '$.version_id', "
                                      "'$.password_last_changed', '$.plugin', '$.authentication_string', '$.auth_or') "
                                      "FROM mysql.global_priv" OF_ACCOUNT, 0},
    // Operators give some accounts another password on each node. With other plugins than these, each node draws its own salt.
    {OBJECT_ACCOUNT, MARIADB, SETS_PASSWORD, "SELECT JSON_VALUE(priv, '$.plugin'), JSON_EXTRACT(priv, '$.auth_or[*].plugin'), "
                                             "IF(JSON_VALUE(priv, '$.plugin') IN "
                                             "('mysql_native_password', 'mysql_old_password', 'ed25519'), "
                                             "JSON_VALUE(priv, '$.authentication_string'), '') FROM mysql.global_priv" OF_ACCOUNT, 0},
    {OBJECT_ACCOUNT, MARIADB, ALWAYS, "SELECT * FROM mysql.roles_mapping" OF_ACCOUNT, 4},
    {OBJECT_ACCOUNT, MARIADB, ALWAYS, "SELECT * FROM mysql.db" OF_ACCOUNT, 23},
    {OBJECT_ACCOUNT, MYSQL, ALWAYS, "SELECT * FROM mysql.user" OF_ACCOUNT, 39},
    {OBJECT_ACCOUNT, MYSQL, ALWAYS, "SELECT password_expired, password_lifetime, account_locked, create_role_priv, drop_role_priv, "
                                    "password_reuse_history, password_reuse_time, password_require_current, "
                                    "CONCAT(JSON_REMOVE(user_attributes, '$.additional_password')) FROM mysql.user" OF_ACCOUNT, 0},
    {OBJECT_ACCOUNT, MYSQL, SETS_PASSWORD, "SELECT plugin, HEX(authentication_string) FROM mysql.user" OF_ACCOUNT, 0},
    {OBJECT_ACCOUNT, MYSQL, ALWAYS, "SELECT * FROM mysql.role_edges WHERE " IS_ACCOUNT("to_user", "to_host"), 0},
    {OBJECT_ACCOUNT, MYSQL, ALWAYS, "SELECT * FROM mysql.default_roles" OF_ACCOUNT, 0},
    {OBJECT_ACCOUNT, MYSQL, ALWAYS, "SELECT * FROM mysql.db" OF_ACCOUNT, 0},
    {OBJECT_ACCOUNT, BOTH, ALWAYS, "SELECT db, table_name, table_priv, column_priv FROM mysql.tables_priv" OF_ACCOUNT, 0},
    {OBJECT_ACCOUNT, BOTH, ALWAYS, "SELECT db, table_name, column_name, column_priv FROM mysql.columns_priv" OF_ACCOUNT, 0},
    {OBJECT_ACCOUNT, BOTH, ALWAYS, "SELECT db, routine_name, routine_type, proc_priv FROM mysql.procs_priv" OF_ACCOUNT, 0},
    {OBJECT_ACCOUNT, BOTH, ALWAYS, "SELECT proxied_user, proxied_host, with_grant FROM mysql.proxies_priv" OF_ACCOUNT, 0},
};

struct reading {
    const struct server_reader *reader;
    struct object object;
    const char *condition; // goes behind each query
    size_t fields;
    uint64_t seed;
    struct definition definition;
};

// The rows of a query may come in any order.
static void add_row(void *context, const char *const *fields) {
    struct reading *reading = context;
    uint64_t hash = reading->seed;
    for (size_t i = 0; i < reading->fields; i++) {
        hash = XXH64(fields[i], strlen(fields[i]), hash);
    }
    reading->definition.hash += hash;
    reading->definition.presence = OBJECT_IS_PRESENT;
}

static enum presence select_about(const struct reading *reading, const char *query, reader_row *row, void *context) {
    struct text sql = {0};
    template_fill(query, reading->object.database, reading->object.name, &sql);
    text_format(&sql, "%s", reading->condition ? reading->condition : "");
    const unsigned error = sql.failed ? UINT_MAX : reading->reader->select(reading->reader->session, sql.at, row, context);
    text_free(&sql);
    const bool is_missing = error == ER_BAD_DB_ERROR || error == ER_NO_SUCH_TABLE || error == ER_TRG_DOES_NOT_EXIST;
    return error == 0 ? OBJECT_IS_PRESENT : is_missing && strncmp(query, "SHOW", strlen("SHOW")) == 0 ? OBJECT_IS_ABSENT : OBJECT_IS_UNREAD;
}

// The first query of an object tells whether it exists.
static void add_answer(struct reading *reading, const char *query, size_t fields) {
    if (reading->seed > 0 && reading->definition.presence != OBJECT_IS_PRESENT) {
        return;
    }
    reading->seed = XXH64(query, strlen(query), 0) | 1;
    reading->fields = fields ? fields : READER_FIELDS;
    if (select_about(reading, query, add_row, reading) == OBJECT_IS_UNREAD) {
        reading->definition.presence = OBJECT_IS_UNREAD;
    }
}

static void keep_first_field(void *text, const char *const *fields) { text_format(text, "%s", fields[0]); }

static void keep_second_field(void *text, const char *const *fields) { keep_first_field(text, fields + 1); }

enum presence definition_show_table(const struct server_reader *reader, struct object table, struct text *shown) {
    const enum presence presence =
        select_about(&(struct reading){.reader = reader, .object = table}, "SHOW CREATE TABLE %t", keep_second_field, shown);
    if (reader->has_opened_assignment && shown->at && strstr(shown->at, ":=")) {
        reader->has_opened_assignment(reader->context);
    }
    return presence == OBJECT_IS_PRESENT && (shown->failed || shown->length == 0) ? OBJECT_IS_UNREAD : presence;
}

// The text has a row format only if a statement has named it. The information schema shows none for a table that it cannot open at once.
static void add_row_format(struct reading *reading) {
    struct text format = {0};
    select_about(reading, "SELECT row_format FROM information_schema.tables" OF_TABLE, keep_first_field, &format);
    if (format.at && format.length > 0 && !format.failed) {
        reading->definition.hash += XXH64(format.at, format.length, 0);
    } else {
        reading->definition.presence = OBJECT_IS_UNREAD;
    }
    text_free(&format);
}

// MySQL spells out a collation that a statement has named, even if it is the table's. So a column's text differs between equal tables.
static void read_table(struct reading *reading, struct text *shown) {
    const bool is_mariadb = reading->reader->is_mariadb;
    reading->definition.presence = definition_show_table(reading->reader, reading->object, shown);
    if (reading->definition.presence != OBJECT_IS_PRESENT) {
        return;
    }
    reading->definition.hash = shown_table_hash(shown->at, is_mariadb);
    if (is_mariadb && shown_table_has_option(shown->at, " SEQUENCE=1")) {
        add_answer(reading, "SHOW CREATE SEQUENCE %t", 0);
    } else if (is_mariadb && shown_table_has_option(shown->at, " ENGINE=InnoDB")) {
        add_row_format(reading);
    } else if (!is_mariadb && strstr(shown->at, " CHARACTER SET ")) {
        add_answer(reading, "SELECT column_name, collation_name FROM information_schema.columns" OF_TABLE
                   " AND collation_name <> (SELECT table_collation FROM information_schema.tables" OF_TABLE ")", 0);
    }
}

// The information schema shows DEFAULT NULL like no default. The origin has logged the text that it cannot ask for.
static void add_lacking_defaults(struct reading *reading, const struct statement *logged) {
    struct text shown = {0};
    struct text unused = {0};
    if (reading->reader->is_beside_client) {
        reading->definition.hash += table_ddl_add_dropping_of_defaults(logged, &unused);
    } else if (definition_show_table(reading->reader, reading->object, &shown) == OBJECT_IS_PRESENT) {
        const struct statement own = {shown.at, shown.length, 0, logged->server_version};
        reading->definition.hash += table_ddl_add_dropping_of_defaults(&own, &unused);
    } else {
        reading->definition.presence = OBJECT_IS_UNREAD;
    }
    text_free(&shown);
    text_free(&unused);
}

// MySQL's client keeps the lock of the table that CREATE TABLE ... SELECT has filled.
static void read_locked_table(struct reading *reading, const struct statement *logged) {
    add_answer(reading, "SELECT engine, row_format, table_collation FROM information_schema.tables" OF_TABLE, 0);
    add_answer(reading, "SELECT ordinal_position, column_name, column_type, is_nullable, column_default, collation_name "
               "FROM information_schema.columns" OF_TABLE, 0);
    add_answer(reading, "SELECT index_name, non_unique, seq_in_index, column_name, sub_part "
               "FROM information_schema.statistics" OF_TABLE, 0);
    if (reading->definition.presence == OBJECT_IS_PRESENT) {
        add_lacking_defaults(reading, logged);
    }
}

static bool is_occasion(enum occasion occasion, const struct statement *statement) {
    switch (occasion) {
    case CREATES: return statement_begins_with(statement, "CREATE ");
    case DROPS: return statement_begins_with(statement, "DROP ");
    case KEEPS: return !statement_begins_with(statement, "DROP ");
    case SETS_PASSWORD: return statement_has(statement, "IDENTIFIED ") || statement_has_pair(statement, "SET ", "PASSWORD ");
    default: return true;
    }
}

// Without the table MariaDB would look at the triggers of the whole database.
static void add_table_of_trigger(const struct ddl_text *ddl, struct text *condition) {
    struct text tables = {0};
    const char *database = NULL;
    const char *table = NULL;
    statement_add_trigger_table(&ddl->statement, ddl->database, &tables);
    if (names_next(&tables, &database, &table)) {
        template_fill(" AND event_object_table = %n", database, table, condition);
    }
    text_free(&tables);
}

struct definition definition_read(const struct server_reader *reader, const struct ddl_text *ddl, struct object object,
                                  struct text *shown) {
    struct text condition = {0};
    if (object.kind == OBJECT_TRIGGER && reader->is_mariadb && is_occasion(KEEPS, &ddl->statement)) {
        add_table_of_trigger(ddl, &condition);
    }
    struct reading reading = {reader, object, condition.failed ? NULL : condition.at, .definition.presence = OBJECT_IS_ABSENT};
    if (object.kind == OBJECT_TABLE && !reader->is_mariadb && table_ddl_read(&ddl->statement).opens_transaction) {
        read_locked_table(&reading, &ddl->statement);
    } else if (object.kind == OBJECT_TABLE) {
        read_table(&reading, shown);
    }
    for (const struct question *query = queries; query < queries + sizeof queries / sizeof *queries; query++) {
        if (query->kind == object.kind && query->servers & (reader->is_mariadb ? MARIADB : MYSQL) &&
            is_occasion(query->occasion, &ddl->statement)) {
            add_answer(&reading, query->text, query->fields);
        }
    }
    text_free(&condition);
    return reading.definition;
}
