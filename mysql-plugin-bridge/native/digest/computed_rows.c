// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "computed_rows.h"

#include "shown_table.h"
#include "sql/statement.h"
#include "sql/table_ddl.h"
#include "sql/template.h"

#include <stdlib.h>
#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

enum { FIRST_ROWS = 256 };

// How much of a column is read. Where all rows get one value, or keep theirs, the first rows show a mistake, and a large table is spared
// a second scan.
enum extent { NO_ROWS, THE_FIRST_ROWS, ALL_ROWS };

struct shown_column {
    struct token name;
    struct token type;
    struct token definition; // all behind the name
    bool is_generated;
    bool is_stored;
    bool is_numbered;
    bool has_computed_default;
};

// The values of one family stay what they are when the type changes within it.
static const char *const families[] = {"tinyint smallint mediumint int bigint ", "char varchar tinytext text mediumtext longtext ",
                                       "binary varbinary tinyblob blob mediumblob longblob "};

// The server shows a call without parentheses around it, except for a few functions that need none at all.
static bool begins_computation(const struct lexer *lexer) {
    const struct token next = lexer_peek(*lexer);
    const bool is_literal = lexer->token.kind == TOKEN_QUOTED ? *lexer->token.at == '\''
                            : token_is(lexer->token, "NULL - ") || (*lexer->token.at >= '0' && *lexer->token.at <= '9') ||
                                  (lexer->token.kind == TOKEN_WORD && next.kind == TOKEN_QUOTED && next.at == lexer->at);
    return !is_literal && !token_is(lexer->token, "current_timestamp ");
}

static struct shown_column read_column(const struct statement *part) {
    struct lexer lexer = lexer_begin(part);
    struct shown_column column = {.name = lexer.token, .type = lexer_peek(lexer),
                                  .definition = {TOKEN_WORD, lexer.at, (size_t)(lexer.end - lexer.at)}};
    bool says_stored = false;
    for (int depth = 0; lexer_advance(&lexer); depth += token_is(lexer.token, "( ") - token_is(lexer.token, ") ")) {
        if (depth == 0) {
            column.is_generated |= token_is(lexer.token, "GENERATED ");
            says_stored |= token_is(lexer.token, "STORED ");
            column.is_numbered |= token_is(lexer.token, "AUTO_INCREMENT ");
            column.has_computed_default |= token_is(lexer.before, "DEFAULT ") && begins_computation(&lexer);
        }
    }
    column.is_stored = !column.is_generated || says_stored; // which leaves out the period of a versioned table: it may count transactions
    return column;
}

static bool are_equal(struct token one, struct token other) {
    return one.length == other.length && memcmp(one.at, other.at, one.length) == 0;
}

static bool find_column(const char *shown, const char *name, struct shown_column *found) {
    for (struct statement part = {0}; shown_table_next_part(shown, &part) && shown_part_is_column(&part);) {
        if (token_spells(lexer_begin(&part).token, name)) {
            *found = read_column(&part);
            return true;
        }
    }
    return false;
}

// Of CHANGE old new, and of RENAME COLUMN old TO new.
static void add_former_name(const struct statement *statement, const char *name, struct text *former) {
    for (struct lexer lexer = lexer_begin(statement); lexer_advance(&lexer);) {
        if (!token_is(lexer.before, "CHANGE COLUMN EXISTS ") || token_is(lexer.token, "COLUMN IF ")) {
            continue;
        }
        struct lexer next = lexer;
        while (lexer_advance(&next) && token_is(next.token, "TO ")) {
        }
        if (token_spells(next.token, name)) {
            token_add_name(lexer.token, former);
            return;
        }
    }
}

// False: the column is new.
static bool find_former(const struct statement *statement, const char *before, struct token column, struct shown_column *former) {
    struct text name = {0};
    struct text former_name = {0};
    token_add_name(column, &name);
    bool is_found = !name.failed && find_column(before, name.at, former);
    if (is_found) {
        is_found = !table_ddl_drops_column(statement, name.at);
    } else if (!name.failed) {
        add_former_name(statement, name.at, &former_name);
        is_found = former_name.length > 0 && !former_name.failed && find_column(before, former_name.at, former);
    }
    text_free(&name);
    text_free(&former_name);
    return is_found;
}

static bool keeps_values(struct token type, struct token former_type) {
    bool keeps = are_equal(type, former_type);
    for (size_t i = 0; i < sizeof families / sizeof *families; i++) {
        keeps |= token_is(type, families[i]) && token_is(former_type, families[i]);
    }
    return keeps;
}

static enum extent extent_of(const struct shown_column *column, const struct statement *statement, const char *before) {
    struct shown_column former;
    if (!find_former(statement, before, column->name, &former)) {
        return column->is_numbered || column->is_generated || column->has_computed_default ? ALL_ROWS : THE_FIRST_ROWS;
    }
    if (are_equal(column->definition, former.definition)) {
        return column->is_generated ? THE_FIRST_ROWS : NO_ROWS; // a copy of the table computes it anew
    }
    const bool computes = (column->is_numbered && !former.is_numbered) || column->is_generated || !keeps_values(column->type, former.type);
    return computes ? ALL_ROWS : THE_FIRST_ROWS;
}

// Its columns as ORDER BY takes them. Empty if the server would have to sort, as for a prefix or a period.
static struct token primary_key_of(const char *shown) {
    static const char beginning[] = "PRIMARY KEY (";
    for (struct statement part = {0}; shown_table_next_part(shown, &part);) {
        if (strncmp(part.text, beginning, strlen(beginning)) == 0) {
            const struct statement columns = {part.text + strlen(beginning), part.length - strlen(beginning), 0, VERSION_OF_MARIADB};
            struct lexer lexer = lexer_begin(&columns);
            while (lexer_advance(&lexer) && (lexer.token.kind == TOKEN_QUOTED || token_is(lexer.token, ", DESC "))) {
            }
            return (struct token){TOKEN_WORD, columns.text, token_is(lexer.token, ") ") ? (size_t)(lexer.token.at - columns.text) : 0};
        }
    }
    return (struct token){TOKEN_WORD, "", 0};
}

struct sum {
    uint64_t rows;
    uint64_t hash;
};

static void add_row(void *context, const char *const *fields) {
    struct sum *sum = context;
    sum->rows++;
    sum->hash += XXH64(fields[0], strlen(fields[0]), 0);
}

static void add_checksum(struct token column, struct text *checksums) {
    text_format(checksums, ", IFNULL(CRC32(%.*s), 'NULL')", (int)column.length, column.at);
}

// Each node chooses the partition of a former version by itself, and may add partitions.
static bool removes_partition_of_history(const struct statement *statement, const char *before, const char *after) {
    return shown_table_has_option(before, "PARTITION BY SYSTEM_TIME") && shown_table_has_option(after, " WITH SYSTEM VERSIONING") &&
           statement_has_pair(statement, "DROP TRUNCATE EXCHANGE CONVERT ", "PARTITION ");
}

// A row's checksum has its key, or all of its columns, so that values which are given to other rows make another sum.
static enum extent add_query(const struct statement *statement, struct object table, const char *before, const char *after,
                             struct text *query) {
    // IGNORE drops the rows that a node meets last, and each node had its own rows in a table of another engine or a sequence.
    const bool removes_history = removes_partition_of_history(statement, before, after);
    const bool chooses_rows = statement_has_pair(statement, "ALTER ONLINE ", "IGNORE ") || removes_history ||
                              !shown_table_has_option(before, " ENGINE=InnoDB") || shown_table_has_option(before, " SEQUENCE=1");
    enum extent extent = chooses_rows ? ALL_ROWS : NO_ROWS;
    const struct token key = primary_key_of(after);
    struct text of_all = {0};
    struct text of_some = {0};
    for (struct statement part = {0}; shown_table_next_part(after, &part) && shown_part_is_column(&part);) {
        const struct shown_column column = read_column(&part);
        if (column.is_stored) {
            const enum extent own = extent_of(&column, statement, before);
            extent = own > extent ? own : extent;
            add_checksum(column.name, &of_all);
            if (own != NO_ROWS || key.length == 0 || memmem(key.at, key.length, column.name.at, column.name.length)) {
                add_checksum(column.name, &of_some);
            }
        }
    }
    query->failed |= of_all.failed || of_some.failed;
    if (extent == ALL_ROWS && of_all.length > 0 && !query->failed) {
        text_format(query, "SELECT CONCAT(COUNT(*), ' ', IFNULL(SUM(CRC32(CONCAT_WS(','%s))), 0))", of_all.at);
        template_fill(removes_history ? " FROM %t FOR SYSTEM_TIME ALL" : " FROM %t", table.database, table.name, query);
    } else if (extent == THE_FIRST_ROWS && !query->failed) {
        text_format(query, "SELECT CONCAT_WS(','%s)", of_some.at);
        template_fill(" FROM %t", table.database, table.name, query);
        text_format(query, "%s%.*s LIMIT %d", key.length ? " FORCE INDEX (PRIMARY) ORDER BY " : "", (int)key.length, key.at, FIRST_ROWS);
    }
    text_free(&of_all);
    text_free(&of_some);
    return extent;
}

struct rows_digest computed_rows_read(const struct server_reader *reader, const struct statement *statement, struct object table,
                                      const char *before, const char *after) {
    struct text query = {0};
    struct sum sum = {0};
    const enum extent extent = add_query(statement, table, before, after, &query);
    const bool is_read = query.at && !query.failed && reader->select(reader->session, query.at, add_row, &sum) == 0;
    // Without a key each node has other first rows.
    const bool is_comparable = is_read && (extent == ALL_ROWS || sum.rows < FIRST_ROWS || primary_key_of(after).length > 0);
    const struct rows_digest digest = {is_comparable ? XXH64(query.at, query.length, 0) | 1 : 0, sum.hash};
    text_free(&query);
    return digest;
}
