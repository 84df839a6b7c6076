// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "opening.h"

#include "mysql/commit/catalog.h"
#include "mysql/node/node.h"
#include "mysql/server/errand.h"
#include "mysql/server/errors.h"
#include "mysql/statements/statement.h"
#include "mysql/statements/table_ddl.h"
#include "strict.h"
#include "upgrade.h"

#include <string.h>

#define ALL_BITS UINT64_MAX

static const struct hazard {
    enum server_variable variable;
    uint64_t bits;
    const char *setting;
    const char *pattern; // of the expressions that depend on it, as the dictionary writes them
    const char *way_round;
} HAZARDS[] = {
    {VARIABLE_DIVISION_DIGITS, ALL_BITS, "div_precision_increment", " / ", "CAST the dividend where more digits are needed"},
    {VARIABLE_LOCALE, ALL_BITS, "lc_time_names", "(day|month)name[(]", "use DATE_FORMAT in the table instead of DAYNAME and MONTHNAME"},
    {VARIABLE_SQL_MODE, MODE_NO_UNSIGNED_SUBTRACTION, "sql_mode NO_UNSIGNED_SUBTRACTION", " - ", "CAST operands AS SIGNED"},
    {VARIABLE_SQL_MODE, MODE_NO_BACKSLASH_ESCAPES, "sql_mode NO_BACKSLASH_ESCAPES", "\\\\\\\\",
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
static const char RELATIVES[] =
    "SELECT constraint_schema, table_name, CONCAT('`', REPLACE(referenced_table_name, '`', '``'), '`') "
    "FROM information_schema.referential_constraints "
    "UNION ALL SELECT unique_constraint_schema, referenced_table_name, CONCAT('`', REPLACE(table_name, '`', '``'), '`') "
    "FROM information_schema.referential_constraints";

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct {
    bool is_known;
    bool has_relatives;
    uint64_t as_of;    // catalog_changes()
    struct text names; // the tables with such an expression, and all that use them
} tables[HAZARD_COUNT];

static void on_table(void *names, const char *const *fields) { names_add(names, fields[0], fields[1]); }

static bool has_name(const struct statement *statement, const char *name) {
    struct lexer lexer = lexer_begin(statement);
    do {
        if (token_is_name(lexer.token) && token_spells(lexer.token, name)) {
            return true;
        }
    } while (lexer_advance(&lexer));
    return false;
}

static void on_user(void *names, const char *const *fields) {
    const struct statement text = {fields[2], strlen(fields[2]), 0, server.version};
    bool uses = false;
    for (const char *database = NULL, *name = NULL; names_next(names, &database, &name);) {
        if (strcmp(database, fields[0]) == 0 && strcmp(name, fields[1]) == 0) {
            return;
        }
        uses = uses || has_name(&text, name);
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

static bool allows_names(size_t hazard, const struct statement *statement) {
    pthread_mutex_lock(&lock);
    bool ok = look_up(hazard);
    if (!ok) {
        error_not_ready();
    }
    for (const char *database = NULL, *name = NULL; ok && names_next(&tables[hazard].names, &database, &name);) {
        ok = (statement && !has_name(statement, name)) ||
             strict_allows("This session's %s is not the server's, so this node would compute the expressions that %s.%s has or uses "
                           "otherwise than the other nodes. Give the session the global value, or %s", HAZARDS[hazard].setting, database,
                           name, HAZARDS[hazard].way_round);
    }
    pthread_mutex_unlock(&lock);
    return ok;
}

static bool allows(size_t hazard, const struct statement *statement) {
    if (!statement) {
        return allows_names(hazard, NULL);
    }
    const struct table_ddl ddl = table_ddl_read(statement);
    if (ddl.selects && ddl.has_expressions) { // the new table stays open
        return strict_allows("This session's %s is not the server's, so the nodes could compute the new table's expressions differently. "
                             "Give the session the global value", HAZARDS[hazard].setting);
    }
    return statement_begins_with(statement, "DROP ") || allows_names(hazard, statement);
}

static bool differs(THD *thread, const struct hazard *hazard) {
    void *variable = server.variables[hazard->variable];
    return (*(const uint64_t *)server.session_place(variable, thread) ^ *(const uint64_t *)server.global_place(variable)) & hazard->bits;
}

bool opening_is_as_usual(THD *thread) {
    bool is = true;
    for (size_t i = 0; i < HAZARD_COUNT; i++) {
        is &= !differs(thread, &HAZARDS[i]);
    }
    return is;
}

bool opening_allows(THD *thread, const struct statement *statement) {
    // Until the node is ready, no statement on tables runs but those of sessions that work on this server alone.
    for (size_t i = 0; i < HAZARD_COUNT && node_is_ready(); i++) {
        if (differs(thread, &HAZARDS[i]) && !allows(i, statement)) {
            return false;
        }
    }
    return true;
}
