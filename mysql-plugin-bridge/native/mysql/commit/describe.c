// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "describe.h"

#include "dependence.h"
#include "keys/catalog.h"
#include "sql/statement.h"
#include "write_set/mixed.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

struct named_column {
    char name[NAME_BYTES];
    struct key_part part;
    bool has_countable_characters;
    bool is_virtual;
    bool is_counter;
};

struct describing {
    struct sql *sql;
    struct table *table;
    struct named_column *columns;
    size_t column_count;
    struct dependence dependence;
    struct key key; // each new key begins as this one
    bool failed;
};

struct child {
    char database[NAME_BYTES];
    char table[NAME_BYTES];
    char constraint[NAME_BYTES];
    bool cascades_delete;
    bool cascades_update;
};

static void copy_name(char to[NAME_BYTES], const char *name) { snprintf(to, NAME_BYTES, "%s", name); }

// Runs `select` for the rows whose `columns` name that table; `more` follows the condition.
static void select_of(struct describing *d, const char *database, const char *table, sql_row *row, void *context, const char *select,
                      const char *columns[2], const char *more) {
    struct text query = {0};
    text_format(&query, "%s WHERE %s = ", select, columns[0]);
    text_quote(&query, '\'', database);
    text_format(&query, " AND %s = ", columns[1]);
    text_quote(&query, '\'', table);
    const bool ok = !d->failed && !query.failed && sql_select(d->sql, row, context, "%s %s", query.at, more);
    d->failed |= !ok;
    text_free(&query);
}

static void select_by_table(struct describing *d, const char *database, const char *table, sql_row *row, const char *select,
                            const char *more) {
    select_of(d, database, table, row, d, select, (const char *[]){"table_schema", "table_name"}, more);
}

static uint8_t wide_unit_of(const char *character_set) {
    return strcmp(character_set, "utf32") == 0 ? 4 : strncmp(character_set, "utf16", 5) == 0 || strcmp(character_set, "ucs2") == 0 ? 2 : 0;
}

static void on_column(void *context, const char *const *fields) {
    struct describing *d = context;
    const size_t number = d->column_count++;
    if (number >= d->table->column_count) {
        return;
    }
    struct named_column *column = &d->columns[number];
    const unsigned collation = (unsigned)strtoul(fields[2], NULL, 10);
    const bool is_text = collation && collation != COLLATION_BINARY && d->table->columns[number].kind >= COLUMN_STRING;
    copy_name(column->name, fields[0]);
    column->part = (struct key_part){.column = number,
                                     .collation = is_text ? server.charset(collation, 0) : NULL,
                                     .wide_unit = wide_unit_of(fields[3]),
                                     .is_utf8 = strncmp(fields[3], "utf8", 4) == 0,
                                     .is_nullable = strcmp(fields[1], "YES") == 0,
                                     .ignores_no_blanks = is_text && strcmp(fields[4], "NO PAD") == 0};
    column->has_countable_characters = !is_text || column->part.is_utf8 || strcmp(fields[5], "1") == 0;
    column->is_virtual = strncmp(fields[6], "VIRTUAL GENERATED", strlen("VIRTUAL GENERATED")) == 0;
    column->is_counter = strstr(fields[6], "auto_increment") != NULL;
    d->table->has_document_ids |= strcmp(column->name, "FTS_DOC_ID") == 0;
    d->failed |= is_text && !column->part.collation;
}

static struct key *add_key(struct describing *d) {
    struct table *table = d->table;
    struct key *keys = realloc(table->keys, (table->key_count + 1) * sizeof *keys);
    if (!keys) {
        d->failed = true;
        return NULL;
    }
    table->keys = keys;
    keys[table->key_count] = d->key;
    return &keys[table->key_count++];
}

// Fields: number of the part, its column, its prefix, whether the key is the primary one, database and table of a parent, and the size of
// that one's primary key if the part refers to its like there.
static void on_key_part(void *context, const char *const *fields) {
    struct describing *d = context;
    struct table *table = d->table;
    struct key *key = strcmp(fields[0], "1") == 0 || !table->key_count ? add_key(d) : &table->keys[table->key_count - 1];
    if (!key) {
        return;
    }
    key->is_primary = strcmp(fields[3], "1") == 0;
    key->first_byte = key->role >= KEY_REFERENCED ? KEY_OF_FOREIGN : key->is_primary ? KEY_OF_PRIMARY : KEY_OF_UNIQUE;
    if (key->role == KEY_PARENT) {
        copy_name(key->database, fields[4]);
        copy_name(key->table, fields[5]);
        key->parents_primary = key->part_count == 0 || key->parents_primary ? strtoul(fields[6], NULL, 10) : 0;
    }
    const size_t prefix = strtoul(fields[2], NULL, 10);
    for (size_t i = 0; i < table->column_count && key->part_count < KEY_PARTS_MAX; i++) {
        if (strcasecmp(d->columns[i].name, fields[1]) == 0 && (!prefix || d->columns[i].has_countable_characters)) {
            key->parts[key->part_count] = d->columns[i].part;
            key->parts[key->part_count].may_be_padded = key->role >= KEY_REFERENCED && d->columns[i].part.ignores_no_blanks;
            key->parts[key->part_count++].prefix = prefix;
            // An event need not have the old value that the index has: the server may overwrite a string, or compute another value.
            table->is_opaque |= d->columns[i].is_virtual &&
                                (table->columns[i].kind >= COLUMN_STRING || d->dependence.of_indexes & ~(1U << VARIABLE_SQL_MODE));
            return;
        }
    }
    key->has_expression |= !*fields[1];
    table->is_opaque = true;
}

static void choose_identity(struct table *table) {
    for (size_t i = 0; i < table->key_count && !table->has_identity; i++) {
        table->has_identity = !table->keys[i].has_expression;
        for (size_t j = 0; j < table->keys[i].part_count; j++) {
            table->has_identity &= !table->keys[i].parts[j].is_nullable;
        }
        table->keys[i].role = table->has_identity ? KEY_IDENTITY : KEY_UNIQUE;
    }
}

static void add_key_of_counter(struct describing *d, size_t column) {
    for (size_t i = 0; i < d->table->key_count; i++) {
        const struct key *unique = &d->table->keys[i];
        if (unique->part_count == 1 && unique->parts->column == column && !unique->has_expression) {
            return;
        }
    }
    struct key *key = add_key(d);
    if (key) {
        key->role = KEY_COUNTER;
        key->first_byte = KEY_OF_COUNTER;
        key->parts[key->part_count++].column = column;
    }
}

static bool cascades(const char *rule) { return strcmp(rule, "CASCADE") == 0 || strcmp(rule, "SET NULL") == 0; }

static void on_child(void *context, const char *const *fields) {
    struct child child = {.cascades_delete = cascades(fields[3]), .cascades_update = cascades(fields[4])};
    copy_name(child.database, fields[0]);
    copy_name(child.table, fields[1]);
    copy_name(child.constraint, fields[2]);
    text_add(context, &child, sizeof child);
}

// Their number; `children` holds them.
static size_t find_children(struct describing *d, const char *database, const char *table, struct text *children) {
    select_of(d, database, table, on_child, children,
              "SELECT constraint_schema, table_name, constraint_name, delete_rule, update_rule "
              "FROM information_schema.referential_constraints", (const char *[]){"unique_constraint_schema", "referenced_table_name"}, "");
    d->failed |= children->failed;
    return d->failed ? 0 : children->length / sizeof(struct child);
}

static void follow_cascade(struct describing *d, const struct child *child) {
    struct table *table = d->table;
    if (d->failed || (!child->cascades_delete && !child->cascades_update)) {
        return;
    }
    for (const char *database = NULL, *name = NULL; names_next(&table->cascaded, &database, &name);) {
        if (strcmp(database, child->database) == 0 && strcmp(name, child->table) == 0) {
            return;
        }
    }
    names_add(&table->cascaded, child->database, child->table);
    d->failed |= table->cascaded.failed;
    struct text children = {0};
    const size_t count = find_children(d, child->database, child->table, &children);
    if (count > 0) {
        names_add(&table->cascaded_parents, child->database, child->table);
    }
    for (size_t i = 0; i < count; i++) {
        follow_cascade(d, (const struct child *)children.at + i);
    }
    text_free(&children);
}

static void read_children(struct describing *d) {
    struct text children = {0};
    const size_t count = find_children(d, d->table->database, d->table->name, &children);
    for (size_t i = 0; i < count; i++) {
        const struct child *child = (const struct child *)children.at + i;
        struct text condition = {0};
        text_format(&condition, "AND referenced_table_name IS NOT NULL AND constraint_name = ");
        text_quote(&condition, '\'', child->constraint);
        text_format(&condition, " ORDER BY ordinal_position");
        d->failed |= condition.failed;
        d->key.role = KEY_REFERENCED;
        d->key.cascades_delete = child->cascades_delete;
        d->key.cascades_update = child->cascades_update;
        select_by_table(d, child->database, child->table, on_key_part,
                        "SELECT ordinal_position, referenced_column_name FROM information_schema.key_column_usage", condition.at);
        text_free(&condition);
        follow_cascade(d, child);
    }
    text_free(&children);
}

static void read_keys(struct describing *d) {
    struct table *table = d->table;
    copy_name(d->key.database, table->database);
    copy_name(d->key.table, table->name);
    d->key.role = KEY_UNIQUE;
    select_by_table(d, table->database, table->name, on_key_part,
                    "SELECT seq_in_index, column_name, sub_part, index_name = 'PRIMARY' FROM information_schema.statistics",
                    "AND non_unique = 0 ORDER BY 4 DESC, index_name, seq_in_index");
    choose_identity(table);
    for (size_t i = 0; i < table->column_count; i++) {
        if (d->columns[i].is_counter) {
            add_key_of_counter(d, i);
        }
    }
    d->key.role = KEY_PARENT;
    select_by_table(d, table->database, table->name, on_key_part,
                    "SELECT ordinal_position, column_name, 0, 0, referenced_table_schema, referenced_table_name, "
                    "(SELECT COUNT(*) * MAX(p.ordinal_position = k.ordinal_position AND p.column_name = k.referenced_column_name) "
                    "FROM information_schema.key_column_usage p WHERE p.table_schema = k.referenced_table_schema AND "
                    "p.table_name = k.referenced_table_name AND p.constraint_name = 'PRIMARY') "
                    "FROM information_schema.key_column_usage k",
                    "AND referenced_table_name IS NOT NULL ORDER BY constraint_name, ordinal_position");
    read_children(d);
}

static void on_functional_key(void *context, const char *const *fields) {
    (void)fields;
    ((struct describing *)context)->table->has_functional_index = true;
}

static void read_expressions(struct describing *d) {
    struct table *table = d->table;
    d->failed = d->failed || !dependence_read(d->sql, table->database, table->name, NULL, &d->dependence);
    table->has_expressions = d->dependence.has_expressions;
    table->needs_time_zone = d->dependence.of_all >> VARIABLE_TIME_ZONE & 1;
    table->finds_rows_by = d->dependence.of_indexes | d->dependence.of_search;
    table->is_searched_by = d->dependence.of_search;
    if (d->dependence.of_search && d->dependence.is_found_by_bare_key) {
        memcpy(table->key_columns, d->dependence.key_columns, sizeof table->key_columns);
    }
    if (table->has_expressions) {
        select_by_table(d, table->database, table->name, on_functional_key, "SELECT 1 FROM information_schema.statistics",
                        "AND column_name IS NULL");
    }
    table->has_expressions |= d->dependence.has_checks;
    table->computes_by = d->dependence.of_all | d->dependence.of_checks;
    if (table->has_expressions && !d->failed) {
        d->failed = !dependence_add_changed_words(d->sql, table->database, table->name, &table->changed_words);
    }
}

// NULL, or what is wrong.
static const char *fill(struct describing *d, const struct table_map *map) {
    struct table *table = d->table;
    *table = (struct table){.id = map->id, .column_count = map->column_count, .collator = &server_collator, .holders = 1};
    copy_name(table->database, map->database);
    copy_name(table->name, map->name);
    table->columns = calloc(map->column_count, sizeof *table->columns);
    if (!table->columns || !d->columns) {
        return "memory ran out";
    }
    if (!binlog_read_columns(map, table->columns)) {
        return "a column has a type that Carillon does not know";
    }
    select_by_table(d, table->database, table->name, on_column,
                    "SELECT column_name, is_nullable, id, character_set_name, pad_attribute, maxlen, extra FROM information_schema.columns "
                    "LEFT JOIN information_schema.collations USING (collation_name, character_set_name) "
                    "LEFT JOIN information_schema.character_sets USING (character_set_name)", "ORDER BY ordinal_position");
    if (!d->failed && d->column_count != table->column_count) {
        return "its rows have other columns than the information schema";
    }
    read_expressions(d);
    read_keys(d);
    table->is_opaque |= table->has_document_ids;
    if (d->failed || table->cascaded_parents.failed) {
        return d->sql->error ? d->sql->message : "memory ran out";
    }
    return NULL;
}

struct table *describe(struct sql *sql, const struct table_map *map, char *reason, size_t size) {
    struct describing d = {.sql = sql, .table = malloc(sizeof *d.table), .columns = calloc(map->column_count, sizeof *d.columns)};
    const char *wrong = d.table ? fill(&d, map) : "memory ran out";
    free(d.columns);
    if (!wrong) {
        return d.table;
    }
    snprintf(reason, size, "%s", wrong);
    if (d.table) {
        catalog_give_back(d.table);
    }
    return NULL;
}
