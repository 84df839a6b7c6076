// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "copied_columns.h"

#include "mysql/admission/strict.h"
#include "mysql/server/errand.h"
#include "mysql/statements/series.h"
#include "sql/editing.h"
#include "sql/statement.h"

#include <string.h>

// What may follow the default in a column's definition.
#define BEHIND_DEFAULT                                                                                                                     \
    ", ) NOT NULL DEFAULT COMMENT PRIMARY KEY UNIQUE CHECK CONSTRAINT REFERENCES COLLATE INVISIBLE VISIBLE AUTO_INCREMENT SERIAL ON "      \
    "COLUMN_FORMAT STORAGE ENGINE_ATTRIBUTE SECONDARY_ENGINE_ATTRIBUTE "

enum part { PART_MEMBERS, PART_DEFAULT, PARTS };

struct column_text {
    struct token name;
    struct token type;
    bool has_scale;
    struct lexer begins[PARTS];
    const char *ends[PARTS]; // NULL: the definition has no such part
};

static void read_part(struct lexer *lexer, enum part part, struct column_text *column) {
    column->begins[part] = *lexer;
    if (token_is(lexer->token, "( ")) {
        lexer_pass_parentheses(lexer);
    }
    while (part == PART_DEFAULT && !token_is(lexer_peek(*lexer), BEHIND_DEFAULT) && lexer_advance(lexer)) {
    }
    column->ends[part] = token_end(lexer->token);
}

// From the parenthesis or comma before a definition to the one behind it. An index is read alike. False: the list has ended.
static bool read_column(struct lexer *lexer, struct column_text *column) {
    if (!token_is(lexer->token, "( , ") || !lexer_advance(lexer) || token_is(lexer->token, "SELECT WITH TABLE VALUES ( ")) {
        return false;
    }
    *column = (struct column_text){.name = lexer->token, .type = lexer_peek(*lexer)};
    while (lexer_advance(lexer) && !token_is(lexer->token, ", ) ")) {
        const bool follows_type = lexer->before.at == column->type.at;
        if (token_is(lexer->before, "DEFAULT ")) {
            read_part(lexer, PART_DEFAULT, column);
        } else if (follows_type && token_is(column->type, "ENUM SET ")) {
            read_part(lexer, PART_MEMBERS, column);
        } else if (token_is(lexer->token, "( ")) {
            column->has_scale |= follows_type;
            lexer_pass_parentheses(lexer);
        }
    }
    return true;
}

static struct lexer before_columns(const struct statement *statement) {
    struct lexer lexer = lexer_begin(statement);
    while (lexer_advance(&lexer) && (!token_is(lexer.token, "( SELECT WITH TABLE VALUES PARTITION UNION ") ||
                                     token_is(lexer.before, "CREATE . "))) {
    }
    return lexer;
}

static bool has_question_mark(const char *begin, const char *end) { return memchr(begin, '?', (size_t)(end - begin)) != NULL; }

// Early releases of MySQL 8.0 print a default like a member. Later ones use hexadecimal digits where they would lose a character.
static bool is_in_doubt(const struct column_text *column, enum part part) {
    const struct token first = column->begins[part].token;
    if (!column->ends[part] || (part == PART_DEFAULT && first.kind != TOKEN_QUOTED)) {
        return false;
    }
    if (token_is(column->type, "FLOAT ")) {
        return !column->has_scale && !token_spells(first, "0");
    }
    return has_question_mark(first.at, column->ends[part]) &&
           (part == PART_MEMBERS || (server.version < MYSQL_8_4 && !token_is(column->type, "BINARY VARBINARY ")));
}

// False: the client has not defined that column.
static bool add_sent_part(const struct statement *sent, const char *name, enum part part, struct text *to) {
    struct lexer lexer = before_columns(sent);
    for (struct column_text own; read_column(&lexer, &own);) {
        if (own.ends[part] && token_spells(own.name, name)) {
            edit_add_tokens(own.begins[part], own.ends[part], to);
            return true;
        }
    }
    return false;
}

// ---- probes. The information schema is no more exact than the log. But a temporary copy of a column shows each of its values in a row.
struct probe {
    const struct column_text *column;
    enum part part;
    const char *creation; // CREATE TEMPORARY TABLE ... SELECT
    const char *table;    // the copy
    struct text *found;
};

struct value {
    const struct probe *probe;
    bool is_read;
};

// Fields: the value in UTF-8, and its bytes if it is binary or has a zero.
static void on_value(void *context, const char *const *fields) {
    struct value *value = context;
    if (*fields[1]) {
        text_format(value->probe->found, "x'%s'", fields[1]);
    } else {
        edit_add_string(fields[0], strlen(fields[0]), value->probe->column->begins[value->probe->part].statement->sql_mode,
                        value->probe->found);
    }
    value->is_read = true;
}

// `number` is that of a member, or 0 for the default.
static bool add_value(struct sql *sql, const struct probe *probe, uint64_t number) {
    struct value value = {probe, false};
    const bool is_stored = number ? sql_run(sql, "REPLACE INTO %s (id, value) VALUES (1, %llu)", probe->table, (unsigned long long)number)
                                  : sql_run(sql, "REPLACE INTO %s (id) VALUES (1)", probe->table);
    return is_stored &&
           sql_select(sql, on_value, &value, "SELECT CONVERT(value USING utf8mb4), IF(CHARSET(value) = 'binary' OR "
                      "LOCATE(x'00', CAST(CONVERT(value USING utf8mb4) AS BINARY)), HEX(value), '') FROM %s", probe->table) &&
           value.is_read;
}

static bool add_members(struct sql *sql, const struct probe *probe) {
    const bool is_set = token_is(probe->column->type, "SET ");
    bool ok = true;
    uint64_t number = 1;
    for (struct lexer lexer = probe->column->begins[PART_MEMBERS]; ok && lexer.token.at < probe->column->ends[PART_MEMBERS];
         lexer_advance(&lexer)) {
        if (has_question_mark(lexer.token.at, token_end(lexer.token))) {
            ok = add_value(sql, probe, number);
        } else {
            text_add(probe->found, lexer.token.at, lexer.token.length);
        }
        if (token_is(lexer.token, ", ")) {
            number = is_set ? number << 1 : number + 1;
        }
    }
    return ok;
}

// It does not wait long for a lock, since DDL that waits for the client may be before it in the queue.
static bool run_probe(struct sql *sql, void *context) {
    const struct probe *probe = context;
    text_clear(probe->found);
    const bool ok = sql_run(sql, "SET sql_log_bin = 0, lock_wait_timeout = 1, sql_mode = %llu, " SQL_OPENS_AS_CLIENTS, sql_own_mode()) &&
                    sql_run(sql, "%s", probe->creation) &&
                    (probe->part == PART_MEMBERS ? add_members(sql, probe) : add_value(sql, probe, 0));
    if (!sql_run(sql, "DROP TEMPORARY TABLE IF EXISTS %s", probe->table) || !sql_run(sql, "SET sql_log_bin = 1") || !sql_reset(sql)) {
        sql_close(sql);
    }
    return ok;
}

static bool add_part_of_source(const struct column_text *column, enum part part, const char *database, const char *table,
                               const char *name, struct text *found) {
    struct text copy = {0};
    text_quote(&copy, '`', database);
    text_format(&copy, ".`carillon column`");
    struct text source = {.failed = copy.failed};
    text_format(&source, "CREATE TEMPORARY TABLE %s (id INT PRIMARY KEY) ENGINE = InnoDB SELECT 1 AS id, ", copy.failed ? "" : copy.at);
    text_quote(&source, '`', name);
    text_format(&source, " AS value FROM ");
    text_quote(&source, '`', database);
    text_format(&source, ".");
    text_quote(&source, '`', table);
    text_format(&source, " LIMIT 0");
    const bool ok = !source.failed && errand_run(run_probe, &(struct probe){column, part, source.at, copy.at, found}) && !found->failed;
    text_free(&copy);
    text_free(&source);
    return ok;
}

// ---- sources
struct search {
    THD *thread;
    const struct statement *sent;
    const char *database;
    struct text tables;  // names, as in statement.h
    struct text columns; // one for each of those, each with an empty database
};

static void on_column(void *context, const char *const *fields) {
    struct search *search = context;
    if (statement_names_table(search->sent, search->database, fields[0], fields[1])) {
        names_add(&search->tables, fields[0], fields[1]);
        names_add(&search->columns, "", fields[2]);
    }
}

#define COLUMNS_WITH(field)                                                                                                                \
    "SELECT table_schema, table_name, column_name FROM information_schema.columns WHERE data_type = ? AND CAST(" field " AS BINARY) = ?"

// The columns that the server prints like this one, in the tables and views that the statement names.
static bool find_sources(struct search *search, const struct column_text *column, enum part part) {
    struct text type = {0};
    struct text printed = {0};
    token_add_name(column->type, &type);
    if (part == PART_MEMBERS) {
        text_add(&printed, column->type.at, (size_t)(column->ends[part] - column->type.at));
    } else {
        edit_add_value(column->begins[part].token, 0, &printed);
    }
    const char *query = part == PART_MEMBERS ? COLUMNS_WITH("column_type") : COLUMNS_WITH("column_default");
    const bool ok = !type.failed && !printed.failed && errand_select(on_column, search, query, (const char *[]){type.at, printed.at});
    text_free(&type);
    text_free(&printed);
    return ok && !search->tables.failed && !search->columns.failed;
}

// False: there is no such column, or there are several with different values.
static bool add_copied_part(struct search search, const struct column_text *column, enum part part, struct text *to) {
    bool ok = find_sources(&search, column, part);
    struct text found = {0};
    const char *none = NULL;
    const char *name = NULL;
    for (const char *database = NULL, *table = NULL; ok && names_next(&search.tables, &database, &table);) {
        ok = names_next(&search.columns, &none, &name) && !server.find_temporary(search.thread, database, table) &&
             add_part_of_source(column, part, database, table, name, &found);
        if (ok && to->length == 0) {
            text_add(to, found.at, found.length);
        }
        ok = ok && !to->failed && to->length == found.length && memcmp(to->at, found.at, found.length) == 0;
    }
    text_free(&found);
    text_free(&search.tables);
    text_free(&search.columns);
    return ok && to->length > 0;
}

static bool replace_part(struct search search, const struct column_text *column, enum part part, struct edit *edit) {
    struct text name = {0};
    struct text exact = {0};
    token_add_name(column->name, &name);
    // The server has itself cut the default of a FLOAT that it has copied to the digits that it logs.
    const bool is_known = !name.failed && (add_sent_part(search.sent, name.at, part, &exact) || token_is(column->type, "FLOAT ") ||
                                           add_copied_part(search, column, part, &exact));
    if (is_known && exact.length > 0) {
        text_add(edit_replace(edit, column->begins[part].token.at, column->ends[part]), exact.at, exact.length);
    }
    edit->to->failed |= exact.failed;
    text_free(&name);
    text_free(&exact);
    return is_known || strict_allows("The server may not log the %s of column %.*s exactly, and Carillon cannot tell from which column it "
                                     "is copied. Write out that column's definition before the SELECT",
                                     part == PART_MEMBERS ? "list of members" : "default", (int)column->name.length, column->name.at);
}

bool copied_columns_add_exact(THD *thread, const struct statement *logged, const struct statement *sent, const char *database,
                              struct text *to) {
    const struct search search = {.thread = thread, .sent = sent, .database = database};
    struct edit edit = {logged, to, 0};
    struct lexer lexer = before_columns(logged);
    bool ok = true;
    for (struct column_text column; ok && read_column(&lexer, &column);) {
        for (enum part part = 0; ok && part < PARTS; part++) {
            ok = !is_in_doubt(&column, part) || replace_part(search, &column, part, &edit);
        }
    }
    edit_finish(&edit);
    return ok;
}
