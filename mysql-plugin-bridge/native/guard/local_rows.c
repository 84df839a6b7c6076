// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "local_rows.h"

#include "local_tables.h"
#include "table_facts.h"
#include "write_set/binlog.h"

#include <string.h>

// What is kept of a statement: its text, the maps of its tables, and their rows.
struct kept_statement {
    uint8_t *start, *end;
    uint8_t *last_rows;
};

static bool is_local(struct bytes table_map) {
    struct table_map map;
    const int engine =
        binlog_read_table_map(table_map, &map) ? table_facts_of((struct object_name){map.database, map.name}).engine : ENGINE_NONE;
    return engine != ENGINE_INNODB && engine != ENGINE_NONE && engine != ENGINE_BLACKHOLE && !local_tables_mode_replicates(engine);
}

// The maps come before the statement's first rows.
static bool has_map_for(const struct kept_statement *statement, struct bytes rows) {
    struct bytes kept = {statement->start, (size_t)(statement->end - statement->start)};
    for (struct bytes event; binlog_next(&kept, &event);) {
        if (binlog_type(event) == BINLOG_TABLE_MAP && memcmp(event.at + EVENT_HEADER, rows.at + EVENT_HEADER, TABLE_ID_BYTES) == 0) {
            return true;
        }
        if (binlog_is_any_rows_v1(event)) {
            break;
        }
    }
    return false;
}

static void keep(struct kept_statement *statement, struct bytes event) {
    statement->last_rows = binlog_is_any_rows_v1(event) ? statement->end : statement->last_rows;
    if (statement->end != event.at) {
        memmove(statement->end, event.at, event.length);
    }
    statement->end += event.length;
}

size_t local_rows_cut(uint8_t *events, size_t length) {
    if (!events) {
        return 0;
    }
    struct bytes rest = {events, length};
    struct kept_statement statement = {events, events, NULL};
    bool has_local_table = false;
    for (struct bytes event; binlog_next(&rest, &event);) {
        const bool is_rows = binlog_is_any_rows_v1(event) && event.length > ROWS_FLAGS_OFFSET;
        const bool is_last = is_rows && event.at[ROWS_FLAGS_OFFSET] & ROWS_END_STATEMENT;
        const bool is_text = binlog_type(event) == BINLOG_QUERY;
        if (binlog_type(event) == BINLOG_TABLE_MAP && is_local(event)) {
            has_local_table = true;
        } else if (!is_rows || !has_local_table || has_map_for(&statement, event)) {
            keep(&statement, event);
        }
        if (is_last && statement.last_rows) {
            statement.last_rows[ROWS_FLAGS_OFFSET] |= ROWS_END_STATEMENT;
        } else if (is_last) {
            statement.end = statement.start;
        }
        if (is_last || (is_text && !has_local_table)) {
            statement = (struct kept_statement){statement.end, statement.end, NULL};
            has_local_table = false;
        }
    }
    if (rest.length > 0) {
        memmove(statement.end, rest.at, rest.length);
    }
    return (size_t)(statement.end - events) + rest.length;
}
