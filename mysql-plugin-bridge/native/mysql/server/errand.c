// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "errand.h"

#include "closed_connections.h"
#include "errors.h"

#include <stdlib.h>

static pthread_mutex_t one_at_a_time = PTHREAD_MUTEX_INITIALIZER;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
static struct sql_thread runner;
static bool is_open;
static errand *wanted;
static void *wanted_context;
static bool succeeded;

static void serve(struct sql *sql, void *context) {
    (void)context;
    sql_run(sql, "DO 0"); // an errand that finds no session says so
    pthread_mutex_lock(&lock);
    while (is_open || wanted) {
        if (wanted) {
            const uint32_t before = sql->id;
            succeeded = wanted(sql, wanted_context);
            if (!succeeded && before != 0 && sql->id != before) { // somebody had killed the idle session
                succeeded = wanted(sql, wanted_context);
            }
            wanted = NULL;
            pthread_cond_broadcast(&changed);
        } else {
            pthread_cond_wait(&changed, &lock);
        }
    }
    pthread_mutex_unlock(&lock);
}

static void set_open(bool open) {
    pthread_mutex_lock(&lock);
    is_open = open;
    pthread_cond_broadcast(&changed);
    pthread_mutex_unlock(&lock);
}

bool errands_start(void) {
    set_open(true);
    const bool started = sql_thread_start(&runner, serve, NULL);
    set_open(started);
    return started;
}

void errands_stop(void) {
    set_open(false);
    sql_thread_join(&runner);
}

uint32_t errands_session(void) { return runner.sql.id; }

bool errand_run(errand *work, void *context) {
    pthread_mutex_lock(&one_at_a_time);
    pthread_mutex_lock(&lock);
    bool result = false;
    if (is_open) {
        wanted = work;
        wanted_context = context;
        pthread_cond_broadcast(&changed);
        while (wanted) {
            pthread_cond_wait(&changed, &lock);
        }
        result = succeeded;
    }
    pthread_mutex_unlock(&lock);
    pthread_mutex_unlock(&one_at_a_time);
    return result;
}

struct selection {
    struct text query;
    sql_row *row;
    void *context;
    bool is_locked;
};

static bool select_rows(struct sql *sql, void *context) {
    struct selection *selection = context;
    const bool ok = sql_select(sql, selection->row, selection->context, "%s", selection->query.at);
    selection->is_locked = !ok && sql->error == ER_LOCK_WAIT_TIMEOUT;
    return ok;
}

bool errand_select(sql_row *row, void *context, const char *query, const char *const *values) {
    struct selection selection = {.row = row, .context = context};
    for (const char *at = query; *at; at++) {
        if (*at == '?' && values) {
            text_quote(&selection.query, '\'', *values++);
        } else {
            text_add(&selection.query, at, 1);
        }
    }
    const bool ok = !selection.query.failed && errand_run(select_rows, &selection);
    text_free(&selection.query);
    return ok;
}

bool errand_read_table(sql_row *row, void *context, const char *columns, const char *table, const char *condition) {
    struct selection selection = {.row = row, .context = context};
    text_format(&selection.query, "SELECT /*+ SET_VAR(lock_wait_timeout = 1) */ %s FROM %s WHERE %s", columns, table, condition);
    const bool ok = !selection.query.failed && errand_run(select_rows, &selection);
    text_free(&selection.query);
    if (selection.is_locked) {
        server_raise(ER_LOCK_WAIT_TIMEOUT, "Carillon must read %s before this statement, and a session has locked that table. Run UNLOCK "
                     "TABLES there, and try again", table);
    } else if (!ok) {
        error_not_ready();
    }
    return ok;
}

struct question {
    const char *query;
    struct text *answer;
};

static bool ask(struct sql *sql, void *context) {
    struct question *question = context;
    char *value = sql_value(sql, "%s", question->query);
    text_clear(question->answer);
    text_format(question->answer, "%s", value ? value : sql->message);
    const bool is_answered = value != NULL;
    free(value);
    return is_answered;
}

bool errand_ask(const char *query, struct text *answer) {
    text_format(answer, "the server shuts down");
    return errand_run(ask, &(struct question){query, answer});
}

static bool execute(struct sql *sql, void *context) {
    struct question *question = context;
    const bool ok = sql_run(sql, "%s", question->query);
    text_clear(question->answer);
    text_format(question->answer, "%s", ok ? "" : sql->message);
    return ok;
}

bool errand_execute(const char *statement, struct text *error) {
    text_format(error, "the server starts or shuts down");
    return errand_run(execute, &(struct question){statement, error});
}

static bool disconnect(struct sql *sql, void *context) {
    return closed_connections_close(sql, *(uint32_t *)context) || sql->error == ER_NO_SUCH_THREAD;
}

bool errand_disconnect(uint32_t thread_id) { return errand_run(disconnect, &thread_id); }
