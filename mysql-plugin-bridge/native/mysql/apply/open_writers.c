// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "open_writers.h"

#include "order/event.h"
#include "write_set/tables.h"

static bool is_cut_short(const struct sql *sql) {
    return !sql->session || sql->error == ER_LOCK_DEADLOCK || sql->error == ER_LOCK_WAIT_TIMEOUT || sql->error == ER_QUERY_INTERRUPTED;
}

// A table that cannot be locked at all, such as a missing one, is left to the write set's own try.
static bool lock_briefly(struct sql *sql, const struct event *event, const struct table_map *map) {
    struct text lock = {0};
    text_format(&lock, "LOCK TABLES ");
    text_quote(&lock, '`', map->database);
    text_format(&lock, ".");
    text_quote(&lock, '`', map->name);
    // Only a lock for writing also takes the tables that a cascade can reach.
    text_format(&lock, " %s", event->flags & WSREP_FLAG_PA_UNSAFE ? "WRITE" : "READ");
    const bool is_locked = sql_run_built(sql, &lock);
    text_free(&lock);
    if (is_locked && !sql_run(sql, "UNLOCK TABLES")) {
        sql_close(sql); // with its locks
        return false;
    }
    if (!is_locked && !is_cut_short(sql)) {
        server_log(WSREP_LOG_INFO, "Write set %lld is tried again beside the writers of table %s.%s, which cannot be locked: %s",
                   (long long)event->seqno, map->database, map->name, sql->message);
    }
    return is_locked || !is_cut_short(sql);
}

bool open_writers_await(struct sql *sql, const struct event *event) {
    if (!event) {
        return true;
    }
    struct table_set locked = {0};
    struct bytes events = {event->data, event->data_length};
    struct table_map map;
    bool ok = true;
    for (struct bytes next; ok && binlog_next(&events, &next);) {
        if (binlog_type(next) == BINLOG_TABLE_MAP && binlog_read_table_map(next, &map) &&
            table_set_add(&locked, table_hash(table_name_of(map.database, map.name)))) {
            ok = lock_briefly(sql, event, &map);
        }
    }
    table_set_free(&locked);
    return ok;
}
