// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "dependence.h"

#include "mysql/statements/series.h"

#include "write_set/binlog.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

// Any expression may depend on sql_mode.
enum { ANY_EXPRESSION = 1U << VARIABLE_SQL_MODE };

// A type or a function, and the variable that it reads.
static const struct {
    const char *word;
    enum server_variable variable;
} READERS[] = {
    {"timestamp", VARIABLE_TIME_ZONE}, {"from_unixtime", VARIABLE_TIME_ZONE},     {"date_format", VARIABLE_LOCALE},
    {"time_format", VARIABLE_LOCALE},  {"aes_encrypt", VARIABLE_ENCRYPTION_MODE}, {"aes_decrypt", VARIABLE_ENCRYPTION_MODE},
};

struct column_use {
    char name[NAME_BYTES];
    char *expression; // NULL: it is not generated
    bool is_stored;
    bool is_in_identity;
    unsigned variables;
};

struct reading {
    struct dependence *found;
    struct text columns;
};

static size_t column_count(const struct reading *reading) { return reading->columns.length / sizeof(struct column_use); }

static struct column_use *column_at(const struct reading *reading, size_t i) { return (struct column_use *)reading->columns.at + i; }

static unsigned variables_of(const struct reading *reading, const struct statement *text) {
    unsigned variables = ANY_EXPRESSION;
    struct lexer lexer = lexer_begin(text);
    do {
        for (size_t i = 0; i < sizeof READERS / sizeof *READERS; i++) {
            variables |= token_spells(lexer.token, READERS[i].word) ? 1U << READERS[i].variable : 0;
        }
        const bool uses_value = token_is_name(lexer.token) && !token_is(lexer_peek(lexer), "IS "); // as in deleted_at IS NULL
        for (size_t i = 0; uses_value && i < column_count(reading); i++) {
            variables |= token_spells(lexer.token, column_at(reading, i)->name) ? column_at(reading, i)->variables : 0;
        }
    } while (lexer_advance(&lexer));
    return variables;
}

// The information schema escapes the text of an expression once more.
static struct text unescaped(const char *escaped) {
    struct text text = {0};
    text_add(&text, "", 0);
    for (const char *at = escaped; *at; at++) {
        at += at[0] == '\\' && at[1];
        text_add(&text, at, 1);
    }
    return text;
}

static unsigned variables_of_text(const struct reading *reading, const char *escaped) {
    struct text text = unescaped(escaped);
    const unsigned variables = text.failed ? UINT_MAX : variables_of(reading, &(struct statement){text.at, text.length, 0, server.version});
    text_free(&text);
    return variables;
}

// Fields: name, type, extra, expression, key.
static void on_column(void *context, const char *const *fields) {
    struct reading *reading = context;
    struct column_use column = {.is_stored = strncmp(fields[2], "STORED GENERATED", strlen("STORED GENERATED")) == 0,
                                .is_in_identity = strcmp(fields[4], "PRI") == 0,
                                .variables = ANY_EXPRESSION | (strcmp(fields[1], "timestamp") == 0 ? 1U << VARIABLE_TIME_ZONE : 0)};
    snprintf(column.name, sizeof column.name, "%s", fields[0]);
    column.expression = *fields[3] ? strdup(fields[3]) : NULL;
    reading->columns.failed |= *fields[3] && !column.expression;
    text_add(&reading->columns, &column, sizeof column);
    if (reading->columns.failed) {
        free(column.expression);
    }
    reading->found->has_identity |= column.is_in_identity;
}

// An expression may use any ordinary column, but only the generated ones before it.
static void follow_expressions(const struct reading *reading) {
    struct dependence *found = reading->found;
    for (size_t i = 0; i < column_count(reading); i++) {
        struct column_use *column = column_at(reading, i);
        if (column->expression) {
            column->variables |= variables_of_text(reading, column->expression);
            found->of_all |= column->variables;
            found->of_identity |= column->is_stored && (column->is_in_identity || !found->has_identity) ? column->variables : 0;
        }
    }
}

// Fields: the column of an index, or else its expression.
static void on_indexed(void *context, const char *const *fields) {
    const struct reading *reading = context;
    unsigned variables = *fields[0] ? 0 : variables_of_text(reading, fields[1]);
    for (size_t i = 0; i < column_count(reading); i++) {
        const struct column_use *column = column_at(reading, i);
        variables |= column->expression && !column->is_stored && strcasecmp(column->name, fields[0]) == 0 ? column->variables : 0;
    }
    reading->found->of_indexes |= variables;
    reading->found->of_all |= variables;
}

bool dependence_read(struct sql *sql, const char *database, const char *table, const struct statement *ddl, struct dependence *found) {
    *found = (struct dependence){0};
    struct reading reading = {.found = found};
    struct text condition = {0};
    text_format(&condition, "WHERE table_schema = ");
    text_quote(&condition, '\'', database);
    text_format(&condition, " AND table_name = ");
    text_quote(&condition, '\'', table);
    bool ok = !condition.failed &&
              sql_select(sql, on_column, &reading, "SELECT column_name, data_type, extra, CONVERT(generation_expression USING utf8mb4), "
                         "column_key FROM information_schema.columns %s ORDER BY ordinal_position, 1", condition.at);
    follow_expressions(&reading);
    ok = ok && !reading.columns.failed &&
         sql_select(sql, on_indexed, &reading, "SELECT column_name, CONVERT(expression USING utf8mb4) FROM information_schema.statistics "
                    "%s ORDER BY column_name", condition.at);
    found->has_expressions = found->of_all != 0;
    found->of_statement = ddl ? variables_of(&reading, ddl) : 0;
    for (size_t i = 0; i < column_count(&reading); i++) {
        free(column_at(&reading, i)->expression);
    }
    text_free(&reading.columns);
    text_free(&condition);
    return ok;
}

struct changed_words {
    struct text words;
    bool are_computed; // an expression is more than a virtual column without an index, and may use such columns
};

// Fields: an expression, and whether appliers compute it.
static void on_expression(void *context, const char *const *fields) {
    struct changed_words *changed = context;
    struct text text = unescaped(fields[0]);
    changed->words.failed |= text.failed;
    if (!text.failed) {
        series_add_changed_words(&(struct statement){text.at, text.length, 0, server.version}, &changed->words);
    }
    changed->are_computed |= *fields[1] == '1';
    text_free(&text);
}

bool dependence_add_changed_words(struct sql *sql, const char *database, const char *table, struct text *words) {
    struct changed_words changed = {0};
    struct text condition = {0};
    text_format(&condition, "table_schema = ");
    text_quote(&condition, '\'', database);
    text_format(&condition, " AND table_name = ");
    text_quote(&condition, '\'', table);
    const bool ok =
        !condition.failed &&
        sql_select(sql, on_expression, &changed,
                   "SELECT CONVERT(generation_expression USING utf8mb4), extra LIKE 'STORED%%' OR column_name IN (SELECT column_name FROM "
                   "information_schema.statistics WHERE %s) FROM information_schema.columns WHERE %s AND generation_expression <> '' "
                   "UNION ALL SELECT CONVERT(expression USING utf8mb4), 1 FROM information_schema.statistics WHERE %s AND column_name IS "
                   "NULL UNION ALL SELECT CONVERT(check_clause USING utf8mb4), 1 FROM information_schema.table_constraints JOIN "
                   "information_schema.check_constraints USING (constraint_schema, constraint_name) WHERE %s AND constraint_type = 'CHECK'",
                   condition.at, condition.at, condition.at, condition.at) &&
        !changed.words.failed;
    if (ok && changed.are_computed && changed.words.length > 0) {
        text_add(words, changed.words.at, changed.words.length);
    }
    text_free(&changed.words);
    text_free(&condition);
    return ok && !words->failed;
}
