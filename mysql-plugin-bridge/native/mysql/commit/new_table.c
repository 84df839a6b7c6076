// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "new_table.h"

#include "mysql/server/server.h"
#include "mysql/statements/names.h"
#include "sql/table_ddl.h"
#include "write_set/binlog.h"

enum { REMOVE_UNUSED = 2 }; // of the server's ways to remove a table from its cache

static void close_table_of(const struct statement *definition, const char *current_database) {
    struct text names = {0};
    names_of_ddl(STATEMENT_TABLE, definition, current_database, &names);
    const char *database = NULL;
    const char *table = NULL;
    if (names_next(&names, &database, &table)) {
        server.remove_open_table(server.current_thread(), REMOVE_UNUSED, database, table, false);
    }
    text_free(&names);
}

// False at the first event of rows, since no definition follows that.
static bool look_at(struct bytes event) {
    struct query query;
    if (binlog_type(event) == BINLOG_QUERY && binlog_read_query(event, &query)) {
        struct text converted = {0};
        const struct statement statement = names_readable(query.text, server.charset(query.client_charset, 0), query.sql_mode, &converted);
        if (statement_is_about(&statement, "TABLE ") && table_ddl_read(&statement).opens_transaction) {
            close_table_of(&statement, query.database);
        }
        text_free(&converted);
    }
    return binlog_type(event) != BINLOG_TABLE_MAP;
}

void new_table_close(const struct observed *observed) {
    void *storage = (char *)observed_caches(observed)->transaction + CACHE_STORAGE_OFFSET;
    struct text head = {0};
    size_t seen = 0;
    unsigned char *piece = NULL;
    unsigned long long length = 0;
    bool goes_on = server.cache_length(storage) > 0 && !server.cache_begin(storage, &piece, &length);
    while (goes_on && length > 0) {
        text_add(&head, piece, length);
        if (head.failed) {
            break;
        }
        struct bytes rest = {(const uint8_t *)head.at + seen, head.length - seen};
        for (struct bytes event; goes_on && binlog_next(&rest, &event); seen += event.length) {
            goes_on = look_at(event);
        }
        goes_on = goes_on && !server.cache_next(storage, &piece, &length);
    }
    text_free(&head);
}
