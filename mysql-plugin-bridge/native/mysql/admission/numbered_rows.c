// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "numbered_rows.h"

#include "base/park.h"
#include "mysql/apply/annotation.h"
#include "mysql/apply/numbering.h"
#include "mysql/node/node.h"
#include "mysql/server/errors.h"
#include "mysql/statements/names.h"
#include "sql/template.h"
#include "strict.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LOOK_PERIOD (5 * MS)

// Once the statement waits for its exclusive lock, no new writer gets the table.
static const char IS_SETTLED[] =
    "SELECT SUM(lock_type = 'EXCLUSIVE' AND lock_status = 'PENDING' AND processlist_id = @client) > 0 AND "
    "SUM(lock_type LIKE 'SHARED_WRITE%%' AND lock_status = 'GRANTED' AND processlist_id <> @client) = 0 "
    "FROM performance_schema.metadata_locks JOIN performance_schema.threads ON thread_id = owner_thread_id "
    "WHERE object_type = 'TABLE' AND object_schema = %d AND object_name = %n";
static const char COUNTER[] = "SELECT auto_increment FROM information_schema.tables WHERE table_schema = %d AND table_name = %n";

struct watch {
    struct sql_thread thread;
    char database[NAME_BYTES];
    char table[NAME_BYTES];
    bool needs_order;
    bool needs_counter;
    unsigned long client;
    _Atomic uint32_t may_begin; // the statement cannot end before the thread has read, or the thread has failed
    _Atomic uint32_t is_over;
    bool is_read;
    struct text order;
    char *first_counter;
    char *last_counter;
};

static _Thread_local struct watch *running;
static _Thread_local uint64_t own_read_threads; // not 0: the session's value, while its statement has 1

// InnoDB starts after the plugin, so its variables are not among those that the plugin finds at its start.
static uint64_t *read_threads_of(THD *thread) {
    static const char name[] = "innodb_parallel_read_threads";
    return (uint64_t *)server.computed_value(server.find_variable(name, strlen(name)), thread, SCOPE_OF_SESSION, 0, NULL);
}

// Appliers get the value with the session's other variables.
void numbered_rows_use_one_thread(THD *thread) {
    own_read_threads = own_read_threads ? own_read_threads : *read_threads_of(thread);
    *read_threads_of(thread) = 1;
}

static char *ask(struct sql *sql, const struct watch *watch, const char *query) {
    struct text filled = {0};
    template_fill(query, watch->database, watch->table, &filled);
    char *answer = filled.failed ? NULL : sql_value(sql, "%s", filled.at);
    text_free(&filled);
    return answer;
}

// An open transaction that has read the table keeps the statement from its exclusive lock, and hinders no writer.
static bool hold_table(struct sql *sql, struct watch *watch) {
    bool is_held = false;
    bool tries = sql_run(sql, "SET lock_wait_timeout = 1, information_schema_stats_expiry = 0, @client = %lu", watch->client);
    while (tries && sql_run(sql, "BEGIN")) {
        char *row = ask(sql, watch, "SELECT 1 FROM %t LIMIT 1");
        is_held = row != NULL;
        free(row);
        tries = !is_held && sql->error == ER_LOCK_WAIT_TIMEOUT && !watch->is_over;
    }
    return is_held && (!watch->needs_counter || (watch->first_counter = ask(sql, watch, COUNTER)) != NULL);
}

static bool await_last_writer(struct sql *sql, struct watch *watch) {
    for (char *answer; !watch->is_over && (answer = ask(sql, watch, IS_SETTLED));) {
        const bool is_settled = *answer == '1';
        free(answer);
        if (is_settled) {
            return true;
        }
        park(&watch->is_over, false, now_ns() + LOOK_PERIOD);
    }
    return false;
}

// The end of the session lets the statement go on.
static void read_table(struct sql *sql, void *context) {
    struct watch *watch = context;
    const bool is_held = hold_table(sql, watch);
    watch->may_begin = true;
    unpark(&watch->may_begin);
    watch->is_read = is_held && await_last_writer(sql, watch) &&
                     (!watch->needs_order || numbering_read_order(sql, watch->database, watch->table, &watch->order)) &&
                     (!watch->needs_counter || (watch->last_counter = ask(sql, watch, COUNTER)) != NULL);
}

static void stop(struct watch *watch) {
    watch->is_over = true;
    unpark(&watch->is_over);
    sql_thread_join(&watch->thread);
}

static void end_watch(void) {
    if (running) {
        stop(running);
        text_free(&running->order);
        free(running->first_counter);
        free(running->last_counter);
        free(running);
        running = NULL;
    }
}

bool numbered_rows_watch(THD *thread, struct numbered_table table) {
    end_watch();
    struct watch *watch = running = calloc(1, sizeof *watch);
    if (watch) {
        snprintf(watch->database, sizeof watch->database, "%s", table.database);
        snprintf(watch->table, sizeof watch->table, "%s", table.name);
        watch->needs_order = table.needs_order;
        watch->needs_counter = table.needs_counter;
        watch->client = server.thread_id(thread);
    }
    if (!watch || !sql_thread_start(&watch->thread, read_table, watch)) {
        server_raise(ER_UNKNOWN_ERROR, "The server lacks the memory or the thread to read the rows that this statement numbers");
        return false;
    }
    while (!watch->may_begin) {
        if (server.is_killed(thread)) {
            server_raise(ER_QUERY_INTERRUPTED, "Query execution was interrupted");
            return false;
        }
        park(&watch->may_begin, false, now_ns() + LOOK_PERIOD);
    }
    return true;
}

bool numbered_rows_annotate(struct text *fields) {
    struct watch *watch = running;
    if (!watch) {
        return true;
    }
    stop(watch);
    if (!watch->is_read) {
        server_raise(ER_ERROR_DURING_COMMIT, "Cannot read the rows of %s.%s, which all nodes must number alike: %s", watch->database,
                     watch->table, watch->thread.sql.message);
        return false;
    }
    // The statement reads the counter before it stops the writers, so it may have begun at any value between these two.
    if (node_has_older_peer() || (watch->needs_counter && strcmp(watch->first_counter, watch->last_counter) != 0)) {
        error_conflict();
        return false;
    }
    if (watch->order.length > (size_t)NUMBERING_ROWS_MAX * NUMBERING_DIGITS) {
        return strict_allows("Table %s.%s has no primary key and more than %d rows, so each node would number them in another order. "
                             NUMBERED_ROWS_WAY_ROUND, watch->database, watch->table, NUMBERING_ROWS_MAX);
    }
    annotation_add(fields, NUMBERING_DATABASE, watch->database);
    annotation_add(fields, NUMBERING_TABLE, watch->table);
    if (watch->needs_order) {
        annotation_add(fields, NUMBERING_ORDER, watch->order.at);
    }
    if (watch->needs_counter) {
        annotation_add(fields, NUMBERING_COUNTER, watch->last_counter);
    }
    return true;
}

void numbered_rows_forget(THD *thread) {
    end_watch();
    if (own_read_threads) {
        *read_threads_of(thread) = own_read_threads;
        own_read_threads = 0;
    }
}
