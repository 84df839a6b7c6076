// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "opening.h"

#include "mysql/commit/catalog.h"
#include "mysql/node/node.h"
#include "mysql/server/errand.h"
#include "mysql/server/errors.h"
#include "mysql/statements/statement.h"
#include "strict.h"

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
    {VARIABLE_SQL_MODE, MODE_NO_BACKSLASH_ESCAPES, "sql_mode NO_BACKSLASH_ESCAPES", " like .*\\\\\\\\",
     "give LIKE in the table another ESCAPE character"},
};

enum { HAZARD_COUNT = sizeof HAZARDS / sizeof *HAZARDS };

// The tables with such an expression, and the views on them. A virtual column counts if it is indexed, since only then it is stored.
static const char TABLES[] =
    "WITH t (d, n) AS (SELECT table_schema, table_name FROM information_schema.columns c WHERE generation_expression <> '' AND "
    "CONVERT(generation_expression USING utf8mb4) REGEXP ? AND (extra LIKE 'STORED%' OR column_name IN (SELECT column_name FROM "
    "information_schema.statistics s WHERE s.table_schema = c.table_schema AND s.table_name = c.table_name)) "
    "UNION SELECT table_schema, table_name FROM information_schema.statistics WHERE CONVERT(expression USING utf8mb4) REGEXP ? "
    "UNION SELECT table_schema, table_name FROM information_schema.table_constraints JOIN information_schema.check_constraints "
    "USING (constraint_schema, constraint_name) WHERE constraint_type = 'CHECK' AND CONVERT(check_clause USING utf8mb4) REGEXP ?) "
    "SELECT d, n FROM t UNION SELECT view_schema, view_name FROM information_schema.view_table_usage JOIN t ON table_schema = d AND "
    "table_name = n";

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct {
    bool is_known;
    uint64_t as_of; // catalog_changes()
    struct text names;
} tables[HAZARD_COUNT];

static void on_table(void *names, const char *const *fields) { names_add(names, fields[0], fields[1]); }

// Under the lock.
static bool look_up(size_t hazard) {
    const uint64_t now = catalog_changes();
    if (!tables[hazard].is_known || tables[hazard].as_of != now) {
        const char *pattern = HAZARDS[hazard].pattern;
        text_free(&tables[hazard].names);
        tables[hazard].as_of = now;
        tables[hazard].is_known = errand_select(on_table, &tables[hazard].names, TABLES, (const char *[]){pattern, pattern, pattern}) &&
                                  !tables[hazard].names.failed;
    }
    return tables[hazard].is_known;
}

static bool has_name(const struct statement *statement, const char *table) {
    for (struct lexer lexer = lexer_begin(statement); lexer_advance(&lexer);) {
        if (token_is_name(lexer.token) && token_spells(lexer.token, table)) {
            return true;
        }
    }
    return false;
}

static bool allows(size_t hazard, const struct statement *statement) {
    pthread_mutex_lock(&lock);
    bool ok = look_up(hazard);
    if (!ok) {
        error_not_ready();
    }
    for (const char *database = NULL, *table = NULL; ok && names_next(&tables[hazard].names, &database, &table);) {
        ok = !has_name(statement, table) ||
             strict_allows("This session's %s is not the server's, so this node would compute the expressions of %s.%s otherwise than the "
                           "other nodes. Give the session the global value, or %s", HAZARDS[hazard].setting, database, table,
                           HAZARDS[hazard].way_round);
    }
    pthread_mutex_unlock(&lock);
    return ok;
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
