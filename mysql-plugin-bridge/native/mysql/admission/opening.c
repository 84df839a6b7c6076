// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "opening.h"

#include "mysql/apply/annotation.h"
#include "mysql/commit/catalog.h"
#include "mysql/node/common_settings.h"
#include "mysql/node/node.h"
#include "mysql/server/errand.h"
#include "mysql/server/errors.h"
#include "mysql/server/settings.h"
#include "mysql/statements/names.h"
#include "preparers.h"
#include "sql/statement.h"
#include "sql/table_ddl.h"
#include "strict.h"
#include "upgrade.h"

#include <string.h>
#include <strings.h>

#define ALL_BITS UINT64_MAX
// The server's TDC_RT_MARK_FOR_REOPEN: it closes each open table when its user is done, and makes nobody wait.
#define MARK_FOR_REOPEN 4
// In SESSION_LOCKED_WITH, beside a bit for each hazard with which a LOCK TABLES that DDL has overtaken may have opened its tables.
#define HAS_LOCKED_TABLES (1ULL << 63)

static const struct hazard {
    enum server_variable variable;
    enum common_setting common;
    uint64_t bits;
    const char *setting;
    const char *pattern; // of the expressions that depend on it, as the dictionary writes them
    const char *tokens;  // the same in a statement; NULL: strings with a backslash or quote
    const char *way_round;
} HAZARDS[] = {
    {VARIABLE_DIVISION_DIGITS, COMMON_DIVISION_DIGITS, ALL_BITS, "div_precision_increment", " / ", "/ ",
     "CAST the dividend where more digits are needed"},
    {VARIABLE_LOCALE, COMMON_LOCALE, ALL_BITS, "lc_time_names", "(day|month)name[(]", "DAYNAME MONTHNAME ",
     "use DATE_FORMAT in the table instead of DAYNAME and MONTHNAME"},
    {VARIABLE_SQL_MODE, COMMON_SUBTRACTION, MODE_NO_UNSIGNED_SUBTRACTION, "sql_mode NO_UNSIGNED_SUBTRACTION", " - ", "- ",
     "CAST operands AS SIGNED"},
    {VARIABLE_SQL_MODE, COMMON_BACKSLASHES, MODE_NO_BACKSLASH_ESCAPES, "sql_mode NO_BACKSLASH_ESCAPES", "\\\\\\\\", NULL,
     "write the table's expressions without backslashes and quotes in strings"},
};

enum { HAZARD_COUNT = sizeof HAZARDS / sizeof *HAZARDS };

static const char TABLES[] =
    "SELECT table_schema, table_name FROM information_schema.columns WHERE extra LIKE '%GENERATED%' AND "
    "CONCAT_WS(' ', CONVERT(generation_expression USING utf8mb4), CONVERT(column_default USING utf8mb4)) REGEXP ? "
    "UNION SELECT table_schema, table_name FROM information_schema.statistics WHERE CONVERT(expression USING utf8mb4) REGEXP ? "
    "UNION SELECT table_schema, table_name FROM information_schema.partitions "
    "WHERE CONVERT(CONCAT_WS(' ', partition_expression, subpartition_expression) USING utf8mb4) REGEXP ? "
    "UNION SELECT table_schema, table_name FROM information_schema.table_constraints JOIN information_schema.check_constraints "
    "USING (constraint_schema, constraint_name) WHERE constraint_type = 'CHECK' AND CONVERT(check_clause USING utf8mb4) REGEXP ?";

// What opens other tables when a statement names it: database, name, and the text that names those.
static const char USERS[] =
    "SELECT table_schema, table_name, view_definition FROM information_schema.views WHERE table_schema <> 'sys' "
    "UNION ALL SELECT event_object_schema, event_object_table, action_statement FROM information_schema.triggers "
    "UNION ALL SELECT routine_schema, routine_name, routine_definition FROM information_schema.routines WHERE routine_schema <> 'sys'";

// MySQL 9.7 also opens the parents and the children of a table that is written.
#define QUOTED(column) "CONCAT('`', REPLACE(" column ", '`', '``'), '`')"
static const char RELATIVES[] =
    "SELECT constraint_schema, table_name, CONCAT(" QUOTED("unique_constraint_schema") ", '.', " QUOTED("referenced_table_name") ") "
    "FROM information_schema.referential_constraints "
    "UNION ALL SELECT unique_constraint_schema, referenced_table_name, CONCAT(" QUOTED("constraint_schema") ", '.', "
    QUOTED("table_name") ") FROM information_schema.referential_constraints";

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct {
    bool is_known;
    bool has_relatives;
    uint64_t as_of;    // catalog_changes()
    struct text names; // the tables with such an expression, and all that use them
} tables[HAZARD_COUNT];

static void on_table(void *names, const char *const *fields) { names_add(names, fields[0], fields[1]); }

static void on_user(void *names, const char *const *fields) {
    const struct statement text = {fields[2], strlen(fields[2]), 0, server.version};
    bool uses = false;
    for (const char *database = NULL, *name = NULL; names_next(names, &database, &name);) {
        if (strcmp(database, fields[0]) == 0 && strcmp(name, fields[1]) == 0) {
            return;
        }
        uses = uses || statement_names_table(&text, fields[0], database, name);
    }
    if (uses) {
        names_add(names, fields[0], fields[1]);
    }
}

static bool find_names(const char *pattern, bool with_relatives, struct text *names) {
    bool ok = errand_select(on_table, names, TABLES, (const char *[]){pattern, pattern, pattern, pattern});
    for (size_t known = 0; ok && names->length > known;) {
        known = names->length;
        ok = errand_select(on_user, names, USERS, NULL) && (!with_relatives || errand_select(on_user, names, RELATIVES, NULL));
    }
    return ok && !names->failed;
}

// Under the lock.
static bool look_up(size_t hazard) {
    const uint64_t now = catalog_changes();
    const bool with_relatives = upgrade_versions().newest >= MYSQL_9_7;
    if (!tables[hazard].is_known || tables[hazard].as_of != now || tables[hazard].has_relatives != with_relatives) {
        text_free(&tables[hazard].names);
        tables[hazard].as_of = now;
        tables[hazard].has_relatives = with_relatives;
        tables[hazard].is_known = find_names(HAZARDS[hazard].pattern, with_relatives, &tables[hazard].names);
    }
    return tables[hazard].is_known;
}

// A name without a database need not be in the session's: a parent is in the database of its child, the table of a trigger in that of the
// trigger, and SHOW may name the database afterwards.
static bool uses(THD *thread, const struct statement *statement, const char *database, const char *name) {
    char current[NAME_BYTES];
    return statement_names_table(statement, "", database, name) &&
           (statement_has(statement, "REFERENCES TRIGGER SHOW ") || !names_current_database(*session_value(thread, SESSION_ID), current) ||
            statement_names_table(statement, current, database, name));
}

static bool allows_use(THD *thread, size_t hazard, const char *database, const char *name) {
    if (*session_value(thread, SESSION_LOCKED_WITH) >> hazard & 1) {
        return strict_allows("LOCK TABLES has waited for DDL, and may then have opened %s.%s with this session's own %s. Run UNLOCK "
                             "TABLES, and lock the tables again with the global value", database, name, HAZARDS[hazard].setting);
    }
    return strict_allows("This session's or hint's %s is not the server's, so this node would compute the expressions that %s.%s has "
                         "or uses otherwise than the other nodes. Use the global value, or %s", HAZARDS[hazard].setting, database, name,
                         HAZARDS[hazard].way_round);
}

static bool allows_names(THD *thread, size_t hazard, const struct statement *statement) {
    pthread_mutex_lock(&lock);
    bool ok = look_up(hazard);
    if (!ok) {
        error_not_ready();
    }
    for (const char *database = NULL, *name = NULL; ok && names_next(&tables[hazard].names, &database, &name);) {
        ok = (statement && !uses(thread, statement, database, name)) || allows_use(thread, hazard, database, name);
    }
    pthread_mutex_unlock(&lock);
    return ok;
}

static bool has_escape(struct token token) {
    const struct token text = token_unquoted(token);
    return token.kind == TOKEN_QUOTED && token.length > 2 && (memchr(text.at, '\\', text.length) || memchr(text.at, '\'', text.length));
}

// Each expression of a table stands in parentheses.
static bool may_add_expression(const struct hazard *hazard, const struct statement *statement) {
    int depth = 0;
    for (struct lexer lexer = lexer_begin(statement); lexer_advance(&lexer);) {
        depth += token_is(lexer.token, "( ") - token_is(lexer.token, ") ");
        if (depth > 0 && (hazard->tokens ? token_is(lexer.token, hazard->tokens) : has_escape(lexer.token))) {
            return true;
        }
    }
    return false;
}

static bool changes_table(const struct statement *statement) {
    return statement_is_about(statement, statement_begins_with(statement, "ALTER ") ? "TABLE " : "INDEX UNIQUE ");
}

static bool allows(THD *thread, size_t hazard, const struct statement *statement) {
    // FLUSH TABLES opens the session's locked tables anew.
    if (!statement || (*session_value(thread, SESSION_LOCKED_WITH) && statement_begins_with(statement, "FLUSH "))) {
        return allows_names(thread, hazard, NULL);
    }
    const struct table_ddl ddl = table_ddl_read(statement);
    if (ddl.selects && ddl.has_expressions && may_add_expression(&HAZARDS[hazard], statement)) { // the new table stays open
        return strict_allows("This session's %s is not the server's, so the nodes could compute the new table's expressions differently. "
                             "Give the session the global value", HAZARDS[hazard].setting);
    }
    if (changes_table(statement) && may_add_expression(&HAZARDS[hazard], statement)) { // the table stays open, on every node
        return strict_allows("This session's %s is not the server's, so the nodes could compute the table's new expressions differently. "
                             "Give the session the global value", HAZARDS[hazard].setting);
    }
    return statement_begins_with(statement, "DROP UNLOCK ") || allows_names(thread, hazard, statement);
}

static bool differs(THD *thread, const struct hazard *hazard) {
    void *variable = server.variables[hazard->variable];
    return (*(const uint64_t *)server.session_place(variable, thread) ^ *(const uint64_t *)server.global_place(variable)) & hazard->bits;
}

// The server applies a hint SET_VAR only after it has announced the statement. Whatever value the hint gives counts as another one.
static bool hints_at(struct bytes text, const struct hazard *hazard) {
    const char *at = (const char *)text.at;
    const char *end = at + text.length;
    const char *name = server_variable_name(hazard->variable);
    const size_t length = strlen(name);
    for (bool is_in_hint = false; (size_t)(end - at) >= length; at++) {
        is_in_hint = memcmp(at, "/*+", 3) == 0 || (is_in_hint && memcmp(at, "*/", 2) != 0);
        if (is_in_hint && strncasecmp(at, name, length) == 0) {
            return true;
        }
    }
    return false;
}

// A bit for each hazard.
static unsigned unusual_settings(THD *thread, struct bytes text) {
    const bool has_hint = text.at && memmem(text.at, text.length, "/*+", 3);
    unsigned found = (unsigned)(*session_value(thread, SESSION_LOCKED_WITH) & ~HAS_LOCKED_TABLES);
    for (size_t i = 0; i < HAZARD_COUNT; i++) {
        found |= (unsigned)(differs(thread, &HAZARDS[i]) || (has_hint && hints_at(text, &HAZARDS[i]))) << i;
    }
    return found;
}

bool opening_is_as_usual(THD *thread, struct bytes text) { return unusual_settings(thread, text) == 0; }

bool opening_allows(THD *thread, const struct statement *statement) {
    const struct bytes text = {statement ? (const uint8_t *)statement->text : NULL, statement ? statement->length : 0};
    // Until the node is ready, no statement on tables runs but those of sessions that work on this server alone.
    const unsigned unusual = node_is_ready() ? unusual_settings(thread, text) : 0;
    if (unusual) {
        uint64_t *noted = session_value(thread, SESSION_UNUSUAL_SETTINGS);
        if (!*noted || *session_value(thread, SESSION_RUNNING_STATEMENTS) == 0) { // else an outer statement has opened the tables
            *session_value(thread, SESSION_OPENS_SINCE) = catalog_changes();
        }
        *noted |= unusual;
    }
    for (size_t i = 0; i < HAZARD_COUNT; i++) {
        if (unusual >> i & 1 && !allows(thread, i, statement)) {
            return false;
        }
    }
    return true;
}

bool opening_allows_preparing(THD *thread, const struct statement *statement) {
    const struct bytes text = {statement ? (const uint8_t *)statement->text : NULL, statement ? statement->length : 0};
    const unsigned unusual = unusual_settings(thread, text);
    return (!unusual || preparers_enter(thread, unusual)) && opening_allows(thread, statement);
}

void opening_definition_commits(THD *thread) {
    const enum statement_kind kind = kind_of_command(server.command_of(thread));
    const struct server_text query = server.query(thread);
    if ((kind != STATEMENT_TABLE && (!kind_has_body(kind) || kind == STATEMENT_EVENT)) || !query.at) {
        return;
    }
    const struct statement statement = {query.at, query.length, server_sql_mode(thread), server.version};
    // The other statements give a table, or the use of one, to a name that a session may be waiting for.
    const bool keeps_names = changes_table(&statement) && !statement_has(&statement, "RENAME REFERENCES ");
    unsigned concerned = 0;
    for (size_t i = 0; i < HAZARD_COUNT && !statement_begins_with(&statement, "DROP TRUNCATE "); i++) {
        concerned |= (unsigned)(!keeps_names || may_add_expression(&HAZARDS[i], &statement)) << i;
    }
    if (concerned) {
        preparers_hold(concerned);
    }
}

static void mark_for_reopening(THD *thread, uint64_t hazards) {
    pthread_mutex_lock(&lock);
    for (size_t i = 0; i < HAZARD_COUNT; i++) {
        const bool is_known = hazards >> i & 1 && look_up(i);
        for (const char *database = NULL, *name = NULL; is_known && names_next(&tables[i].names, &database, &name);) {
            server.remove_open_table(thread, MARK_FOR_REOPEN, database, name, false);
        }
    }
    pthread_mutex_unlock(&lock);
}

bool opening_was_overtaken(THD *thread) {
    const uint64_t unusual = *session_value(thread, SESSION_UNUSUAL_SETTINGS);
    if (!unusual || *session_value(thread, SESSION_OPENS_SINCE) == catalog_changes()) {
        return false;
    }
    mark_for_reopening(thread, unusual);
    return true;
}

// A bit for each hazard whose global value has changed, until common_settings_changes() no longer has it.
static _Atomic unsigned changing;

static unsigned follow_set(void) {
    static _Atomic bool has_looked;
    static _Atomic uint64_t seen[HAZARD_COUNT];
    unsigned changed = 0;
    for (size_t i = 0; i < HAZARD_COUNT; i++) {
        const uint64_t now = *(const uint64_t *)server.global_place(server.variables[HAZARDS[i].variable]) & HAZARDS[i].bits;
        changed |= (unsigned)(seen[i] != now && atomic_exchange(&seen[i], now) != now) << i;
    }
    if (!has_looked) {
        has_looked = true;
        return 0;
    }
    return changed;
}

void opening_follow_globals(THD *thread, enum statement_kind kind) {
    const unsigned concerned = (kind == STATEMENT_SET ? follow_set() : 0) | changing;
    if (!concerned) {
        return;
    }
    mark_for_reopening(thread, concerned);
    pthread_mutex_lock(&lock);
    const unsigned changes = common_settings_changes();
    unsigned remaining = 0;
    for (size_t i = 0; i < HAZARD_COUNT; i++) {
        remaining |= (changes >> HAZARDS[i].common & 1) << i;
    }
    changing = remaining;
    pthread_mutex_unlock(&lock);
}

// The server closes a table only for a thread that runs a statement.
static void on_any_row(void *context, const char *const *fields) {
    (void)fields;
    const struct table_map *map = context;
    server.remove_open_table(server.current_thread(), MARK_FOR_REOPEN, map->database, map->name, false);
}

unsigned opening_settings_of_rows(struct bytes events) {
    struct text fields = {0};
    unsigned unlike = 0;
    for (struct bytes rest = events, event; binlog_next(&rest, &event);) {
        unlike |= annotation_read(event, &fields) ? common_settings_unlike_annotation(&fields) : 0;
    }
    text_free(&fields);
    return unlike;
}

void opening_follow_rows(struct bytes events, unsigned unlike) {
    struct table_map map;
    for (struct bytes event; binlog_next(&events, &event);) {
        if (binlog_type(event) == BINLOG_TABLE_MAP && binlog_read_table_map(event, &map) &&
            opening_settings_of_table(map.database, map.name, unlike)) {
            (void)errand_select(on_any_row, &map, "SELECT 1", NULL); // it fails only when the server shuts down
        }
    }
}

unsigned opening_settings_of_table(const char *database, const char *table, unsigned candidates) {
    unsigned found = 0;
    pthread_mutex_lock(&lock);
    for (size_t i = 0; i < HAZARD_COUNT; i++) {
        const unsigned bit = candidates & 1U << HAZARDS[i].common;
        found |= bit && !look_up(i) ? bit : 0;
        for (const char *its_database = NULL, *name = NULL; bit && names_next(&tables[i].names, &its_database, &name);) {
            found |= strcmp(its_database, database) == 0 && strcmp(name, table) == 0 ? bit : 0;
        }
    }
    pthread_mutex_unlock(&lock);
    return found;
}

unsigned opening_settings_of_ddl(const struct statement *statement) {
    unsigned found = 0;
    for (size_t i = 0; i < HAZARD_COUNT; i++) {
        found |= (unsigned)may_add_expression(&HAZARDS[i], statement) << HAZARDS[i].common;
    }
    return found;
}

void opening_statement_ends(THD *thread, const struct audit_query *query, bool was_overtaken) {
    if (command_locks_tables(query->command) && query->status == 0) {
        const uint64_t opened_with = was_overtaken ? *session_value(thread, SESSION_UNUSUAL_SETTINGS) : 0;
        *session_value(thread, SESSION_LOCKED_WITH) = HAS_LOCKED_TABLES | opened_with;
    } else if (command_unlocks_tables(query->command) && query->status == 0) {
        *session_value(thread, SESSION_LOCKED_WITH) = 0;
    }
    if (*session_value(thread, SESSION_RUNNING_STATEMENTS) == 0) {
        *session_value(thread, SESSION_UNUSUAL_SETTINGS) = 0;
    }
}

void opening_command_ends(THD *thread) {
    (void)opening_was_overtaken(thread); // the server opens tables to prepare a statement, and says nothing before it is done
    *session_value(thread, SESSION_UNUSUAL_SETTINGS) = 0;
}
