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

enum { ON_TIME_ZONE = 1U << VARIABLE_TIME_ZONE, ON_SQL_MODE = 1U << VARIABLE_SQL_MODE, ON_LOCALE = 1U << VARIABLE_LOCALE };

// The modes in question change only dates, times and the padding of CHAR. These types and words, as the dictionary writes them, have to do
// with none of that.
#define TYPES_WITHOUT_MODES                                                                                                                \
    "tinyint smallint mediumint int bigint decimal float double bit varchar binary varbinary tinytext text mediumtext longtext tinyblob "  \
    "blob mediumblob longblob enum set json "
#define WORDS_WITHOUT_MODES                                                                                                                \
    "and or xor not is null in between like true false div case when then else end if ifnull nullif coalesce least greatest abs floor "    \
    "ceiling round lower upper concat concat_ws left right substr substring_index trim ltrim rtrim replace reverse length char_length "    \
    "md5 sha sha2 crc32 hex unhex json_extract json_unquote cast as signed unsigned char charset array collate "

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

// From the name of DATE_FORMAT or TIME_FORMAT on. Only names of days and months depend on the locale.
static bool may_format_names(struct lexer lexer) {
    struct lexer last_comma = lexer;
    for (int depth = 0; lexer_advance(&lexer) && (depth += token_is(lexer.token, "( ") - token_is(lexer.token, ") ")) > 0;) {
        last_comma = depth == 1 && token_is(lexer.token, ", ") ? lexer : last_comma;
    }
    while (lexer_advance(&last_comma) && token_is(last_comma.token, "_utf8mb4 _utf8mb3 _utf8 _latin1 _ascii ")) {
    }
    const struct token format = last_comma.token;
    bool may = format.kind != TOKEN_QUOTED || token_is_name(format) || !token_is(lexer_peek(last_comma), ") ");
    for (size_t i = 1; !may && i < format.length; i++) {
        may = format.at[i - 1] == '%' && strchr("abMW\\", format.at[i]);
    }
    return may;
}

static unsigned variables_of_function(const struct lexer *lexer) {
    const struct token name = token_unquoted(lexer->token);
    if (token_is(name, "DATE_FORMAT TIME_FORMAT ")) {
        return may_format_names(*lexer) ? ON_LOCALE : 0;
    }
    if (token_is(name, "AES_ENCRYPT AES_DECRYPT ")) {
        return 1U << VARIABLE_ENCRYPTION_MODE;
    }
    return token_is(name, "FROM_UNIXTIME ") ? ON_TIME_ZONE : 0;
}

// TIMESTAMP is no reserved word. As a type it follows the name of a column, and as a literal a string follows it.
static bool is_timestamp_type(const struct lexer *lexer) {
    return token_is(lexer->token, "TIMESTAMP ") &&
           ((lexer->before.kind != TOKEN_SIGN && !token_is(lexer->before, "ADD CHANGE COLUMN DROP ")) ||
            lexer_peek(*lexer).kind == TOKEN_QUOTED);
}

static bool may_depend_on_modes(struct token word) {
    return word.kind == TOKEN_WORD && *word.at != '_' && (*word.at < '0' || *word.at > '9') && !token_is(word, WORDS_WITHOUT_MODES) &&
           strncmp(word.at, "utf8", strlen("utf8")) != 0;
}

static unsigned variables_of(const struct reading *reading, const struct statement *text) {
    unsigned variables = 0;
    struct lexer lexer = lexer_begin(text);
    do {
        const struct token next = lexer_peek(lexer);
        const bool is_function = token_is(next, "( ");
        variables |= (may_depend_on_modes(lexer.token) ? ON_SQL_MODE : 0) | (is_timestamp_type(&lexer) ? ON_TIME_ZONE : 0) |
                     (is_function ? variables_of_function(&lexer) : 0);
        const unsigned possible = token_is(next, "IS ") ? ON_SQL_MODE : UINT_MAX; // as in deleted_at IS NULL
        for (size_t i = 0; token_is_name(lexer.token) && !is_function && i < column_count(reading); i++) {
            variables |= token_spells(lexer.token, column_at(reading, i)->name) ? column_at(reading, i)->variables & possible : 0;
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
    const struct token type = {TOKEN_WORD, fields[1], strlen(fields[1])};
    struct column_use column = {.is_stored = strncmp(fields[2], "STORED GENERATED", strlen("STORED GENERATED")) == 0,
                                .is_in_identity = strcmp(fields[4], "PRI") == 0,
                                .variables = (token_is(type, TYPES_WITHOUT_MODES) ? 0 : ON_SQL_MODE) |
                                             (token_is(type, "timestamp ") ? ON_TIME_ZONE : 0)};
    snprintf(column.name, sizeof column.name, "%s", fields[0]);
    column.expression = *fields[3] ? strdup(fields[3]) : NULL;
    reading->columns.failed |= *fields[3] && !column.expression;
    text_add(&reading->columns, &column, sizeof column);
    if (reading->columns.failed) {
        free(column.expression);
    }
    reading->found->has_identity |= column.is_in_identity;
}

// The dictionary writes each name in backticks.
static bool uses_column_beside_identity(const struct reading *reading, const char *escaped) {
    struct text text = unescaped(escaped);
    const struct statement expression = {text.at, text.failed ? 0 : text.length, 0, server.version};
    bool uses = false;
    for (struct lexer lexer = lexer_begin(&expression); lexer.token.kind != TOKEN_END; lexer_advance(&lexer)) {
        for (size_t i = 0; *lexer.token.at == '`' && i < column_count(reading); i++) {
            uses |= !column_at(reading, i)->is_in_identity && token_spells(lexer.token, column_at(reading, i)->name);
        }
    }
    text_free(&text);
    return uses;
}

// An expression may use any ordinary column, but only the generated ones before it.
static void follow_expressions(const struct reading *reading) {
    struct dependence *found = reading->found;
    found->is_found_by_bare_key = found->has_identity;
    for (size_t i = 0; i < column_count(reading); i++) {
        struct column_use *column = column_at(reading, i);
        if (column->expression) {
            column->variables |= variables_of_text(reading, column->expression);
            found->has_expressions = true;
            found->of_columns |= column->variables;
            found->of_search |= column->is_stored && (column->is_in_identity || !found->has_identity) ? column->variables : 0;
        }
        if (column->is_in_identity) {
            const size_t length = strlen(found->key_columns);
            snprintf(found->key_columns + length, sizeof found->key_columns - length, "%zu ", i);
            found->is_found_by_bare_key &=
                !column->expression || !column->variables || uses_column_beside_identity(reading, column->expression);
        }
    }
    found->of_all = found->of_columns;
}

// Fields: the column of an index, or else its expression.
static void on_indexed(void *context, const char *const *fields) {
    const struct reading *reading = context;
    unsigned variables = *fields[0] ? 0 : variables_of_text(reading, fields[1]);
    for (size_t i = 0; i < column_count(reading); i++) {
        const struct column_use *column = column_at(reading, i);
        variables |= column->expression && !column->is_stored && strcasecmp(column->name, fields[0]) == 0 ? column->variables : 0;
    }
    reading->found->has_expressions |= !*fields[0];
    reading->found->of_indexes |= variables;
    reading->found->of_search |= *fields[0] && !reading->found->has_identity ? variables : 0;
    reading->found->of_all |= variables;
}

static void on_check(void *context, const char *const *fields) {
    const struct reading *reading = context;
    reading->found->has_checks = true;
    reading->found->of_checks |= variables_of_text(reading, fields[0]);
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
                    "%s ORDER BY column_name", condition.at) &&
         sql_select(sql, on_check, &reading, "SELECT CONVERT(check_clause USING utf8mb4) FROM information_schema.table_constraints JOIN "
                    "information_schema.check_constraints USING (constraint_schema, constraint_name) %s AND constraint_type = 'CHECK'",
                    condition.at);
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
