// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "numbering.h"

#include "annotation.h"
#include "mysql/server/own_variables.h"
#include "sql/template.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define RANK "carillon rank"
#define COLUMNS_WHERE "FROM information_schema.columns WHERE table_schema = %d AND table_name = %n AND "

struct table {
    struct sql *sql;
    const char *database;
    const char *name;
};

// Equal rows are told apart by their places.
struct placed_row {
    const char *hash;
    uint32_t place;
};

static bool fail(struct sql *sql, const char *message) {
    sql->error = ER_UNKNOWN_ERROR;
    snprintf(sql->message, sizeof sql->message, "%s", message);
    return false;
}

// The query is a template, which comes behind what `statement` has already. Frees that.
static bool finish(const struct table *table, struct text *statement, const char *query, sql_row *row, void *context) {
    template_fill(query, table->database, table->name, statement);
    const bool ok = statement->failed ? fail(table->sql, "memory ran out") : sql_select(table->sql, row, context, "%s", statement->at);
    text_free(statement);
    return ok;
}

static bool run(const struct table *table, const char *query) { return finish(table, &(struct text){0}, query, NULL, NULL); }

// The text of a FLOAT has only six digits.
static void add_hash_of_column(void *query, const char *const *fields) {
    text_format(query, ", IFNULL(SHA2(");
    text_quote(query, '`', fields[0]);
    text_format(query, "%s, 256), '-')", strcmp(fields[1], "float") == 0 ? " + 0e0" : "");
}

static void add_hash(void *order, const char *const *fields) { text_add(order, fields[0], strnlen(fields[0], NUMBERING_DIGITS)); }

bool numbering_read_order(struct sql *sql, const char *database, const char *table, struct text *order) {
    const struct table read = {sql, database, table};
    char scan[80];
    snprintf(scan, sizeof scan, "), 256) FROM %%t USE INDEX () LIMIT %d", NUMBERING_ROWS_MAX + 1);
    struct text query = {0};
    text_format(&query, "SELECT SHA2(CONCAT(''");
    text_add(order, "", 0);
    const bool ok = sql_run(sql, "SET time_zone = '+00:00', sql_buffer_result = 0") &&
                    finish(&read, &(struct text){0}, "SELECT column_name, data_type " COLUMNS_WHERE "generation_expression = '' "
                           "ORDER BY ordinal_position", add_hash_of_column, &query) &&
                    finish(&read, &query, scan, add_hash, order) && sql_run(sql, "SET time_zone = DEFAULT, sql_buffer_result = DEFAULT");
    text_free(&query);
    return ok && (!order->failed || fail(sql, "memory ran out"));
}

static int compare(const void *one, const void *other) {
    const struct placed_row *a = one;
    const struct placed_row *b = other;
    const int by_hash = memcmp(a->hash, b->hash, NUMBERING_DIGITS);
    return by_hash ? by_hash : (a->place > b->place) - (a->place < b->place);
}

static struct placed_row *sort(const char *order, size_t count) {
    struct placed_row *rows = calloc(count, sizeof *rows);
    if (rows) {
        for (size_t place = 0; place < count; place++) {
            rows[place] = (struct placed_row){order + place * NUMBERING_DIGITS, (uint32_t)place};
        }
        qsort(rows, count, sizeof *rows, compare);
    }
    return rows;
}

// Adds the origin's place of each row of this node, as 8 hexadecimal digits.
static bool add_ranks(struct sql *sql, const char *own_order, const char *origins_order, struct text *to) {
    const size_t count = strlen(own_order) / NUMBERING_DIGITS;
    bool are_same = count > 0 && strlen(origins_order) == count * NUMBERING_DIGITS;
    struct placed_row *own = are_same ? sort(own_order, count) : NULL;
    struct placed_row *origins = own ? sort(origins_order, count) : NULL;
    uint32_t *ranks = origins ? calloc(count, sizeof *ranks) : NULL;
    to->failed |= !ranks;
    for (size_t i = 0; ranks && i < count; i++) {
        are_same &= memcmp(own[i].hash, origins[i].hash, NUMBERING_DIGITS) == 0;
        ranks[own[i].place] = origins[i].place;
    }
    for (size_t place = 0; ranks && place < count; place++) {
        text_format(to, "%08x", ranks[place]);
    }
    free(ranks);
    free(origins);
    free(own);
    return are_same || fail(sql, "the table that it numbers has other rows here than on its origin");
}

static void add_kept_time(void *assignments, const char *const *fields) {
    text_format(assignments, ", ");
    text_quote(assignments, '`', fields[0]);
    text_format(assignments, " = ");
    text_quote(assignments, '`', fields[0]);
}

// The server sorts a table only by a column. The origin has seen to it that the UPDATE fires no trigger. The mode lets the copy keep all
// values that the table has.
static bool reorder(const struct table *table, const char *own_order, const char *origins_order) {
    struct text update = {0};
    template_fill("UPDATE %t SET `" RANK "` = SUBSTR(x'", table->database, table->name, &update);
    bool ok = add_ranks(table->sql, own_order, origins_order, &update);
    text_format(&update, "', @rank := @rank + 4, 4)");
    ok = ok && sql_run(table->sql, "SET @rank = -3, foreign_key_checks = 0, sql_mode = %llu",
                       sql_own_mode() | MODE_ALLOW_INVALID_DATES | MODE_NO_AUTO_VALUE_ON_ZERO) &&
         finish(table, &(struct text){0}, "SELECT column_name " COLUMNS_WHERE "extra LIKE '%%on update%%'", add_kept_time, &update) &&
         run(table, "ALTER TABLE %t ADD `" RANK "` BINARY(4) INVISIBLE") && sql_run_built(table->sql, &update) &&
         run(table, "ALTER TABLE %t DROP `" RANK "`, ORDER BY `" RANK "`");
    text_free(&update);
    return ok;
}

static void on_any_row(void *is_found, const char *const *fields) {
    (void)fields;
    *(bool *)is_found = true;
}

// A crash or a failure may have left the column of an earlier try.
static bool take_order(const struct table *table, const char *origins_order) {
    bool has_rank = false;
    struct text own = {0};
    bool ok = finish(table, &(struct text){0}, "SELECT 1 " COLUMNS_WHERE "column_name = '" RANK "'", on_any_row, &has_rank) &&
              (!has_rank || run(table, "ALTER TABLE %t DROP `" RANK "`")) &&
              numbering_read_order(table->sql, table->database, table->name, &own);
    if (ok && strcmp(own.at, origins_order) != 0) {
        server_log(WSREP_LOG_INFO, "The rows of %s.%s get the order that they have on the node which has numbered them", table->database,
                   table->name);
        ok = reorder(table, own.at, origins_order);
    }
    text_free(&own);
    return ok;
}

static bool take_counter(const struct table *table, const char *counter) {
    char query[80];
    snprintf(query, sizeof query, "ALTER TABLE %%t AUTO_INCREMENT = %llu", strtoull(counter, NULL, 10));
    return run(table, query);
}

// The applier needs its own values to take those of the origin, and cannot read the performance schema once it has locked the table.
static bool know_own_variables(struct sql *sql) {
    struct text own = {0};
    const bool are_known = sql->own_variables.length > 0;
    const bool is_read = !are_known && own_variables_read(sql, sql->id, &own);
    if (is_read) {
        sql->own_variables = own;
    } else {
        text_free(&own);
    }
    return are_known || is_read;
}

bool numbering_prepare(struct sql *sql, const struct text *annotation) {
    const struct table table = {sql, annotation_value(annotation, NUMBERING_DATABASE), annotation_value(annotation, NUMBERING_TABLE)};
    const char *order = annotation_value(annotation, NUMBERING_ORDER);
    const char *counter = annotation_value(annotation, NUMBERING_COUNTER);
    return !table.database || !table.name ||
           (sql_run(sql, "SET gtid_next = AUTOMATIC") && sql_run(sql, "SET sql_log_bin = 0, " SQL_OPENS_AS_CLIENTS) && sql_reset(sql) &&
            know_own_variables(sql) && run(&table, "LOCK TABLES %t WRITE") && (!order || take_order(&table, order)) &&
            (!counter || take_counter(&table, counter)) && sql_run(sql, "SET sql_log_bin = 1") && sql_reset(sql));
}

bool numbering_finish(struct sql *sql, const struct text *annotation) {
    return !annotation_value(annotation, NUMBERING_TABLE) || sql_run(sql, "UNLOCK TABLES");
}
