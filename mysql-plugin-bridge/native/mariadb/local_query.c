// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "local_query.h"

#include "base/symbols.h"
#include "base/text.h"

#include <limits.h>
#include <pthread.h>
#include <string.h>

// More than the server's own threads have: its checks of the stack's depth count on that.
enum { STACK_BYTES = 8 << 20 };

static struct {
    char (*enter_thread)(void);
    void (*leave_thread)(void);
    void *(*init)(void *client);
    void *(*connect)(void *client);
    int (*query)(void *client, const char *text, unsigned long length);
    void *(*store_result)(void *client);
    char **(*fetch_row)(void *result);
    unsigned (*count_fields)(void *result);
    unsigned (*error_number)(void *client);
    void (*free_result)(void *result);
    const char *(*error)(void *client);
    void (*close)(void *client);
} service;

static pthread_once_t looked_for = PTHREAD_ONCE_INIT;
static bool is_found;
// All such sessions have the number 0. Two at once would give their temporary files the same names, and the server would crash.
static pthread_mutex_t one_at_a_time = PTHREAD_RECURSIVE_MUTEX_INITIALIZER_NP;

static _Thread_local bool runs_here;

struct job {
    local_work *work;
    void *context;
};

struct call {
    const char *first; // a statement before the query, or NULL
    const char *query;
    struct text *answer;
    bool succeeded;
};

static void find_service(void) {
    is_found = symbol_bind(&service.enter_thread, SYMBOL_MY_THREAD_INIT) &&
               symbol_bind(&service.leave_thread, SYMBOL_MY_THREAD_END) &&
               symbol_bind(&service.init, SYMBOL_SERVER_MYSQL_INIT) &&
               symbol_bind(&service.connect, SYMBOL_MYSQL_REAL_CONNECT_LOCAL) &&
               symbol_bind(&service.query, SYMBOL_SERVER_MYSQL_REAL_QUERY) &&
               symbol_bind(&service.store_result, SYMBOL_SERVER_MYSQL_STORE_RESULT) &&
               symbol_bind(&service.fetch_row, SYMBOL_SERVER_MYSQL_FETCH_ROW) &&
               symbol_bind(&service.count_fields, SYMBOL_SERVER_MYSQL_NUM_FIELDS) &&
               symbol_bind(&service.error_number, SYMBOL_SERVER_MYSQL_ERRNO) &&
               symbol_bind(&service.free_result, SYMBOL_SERVER_MYSQL_FREE_RESULT) &&
               symbol_bind(&service.error, SYMBOL_SERVER_MYSQL_ERROR) &&
               symbol_bind(&service.close, SYMBOL_SERVER_MYSQL_CLOSE);
}

bool local_query_is_possible(void) {
    pthread_once(&looked_for, find_service);
    return is_found;
}

static void ask(void *client, void *context) {
    struct call *call = context;
    // Clients wait for this with their locks, so it must end.
    static const char settings[] =
        "SET sql_mode = '', sql_select_limit = 1, sql_big_selects = 1, max_statement_time = 10, lock_wait_timeout = 10";
    const bool has_run = service.connect(client) && service.query(client, settings, sizeof settings - 1) == 0 &&
                         (!call->first || service.query(client, call->first, strlen(call->first)) == 0) &&
                         service.query(client, call->query, strlen(call->query)) == 0;
    void *result = has_run ? service.store_result(client) : NULL;
    char **row = result ? service.fetch_row(result) : NULL;
    text_format(call->answer, "%s", !result ? service.error(client) : row && row[0] ? row[0] : "");
    call->succeeded = result != NULL || (has_run && !*service.error(client)); // SET has no result
    if (result) {
        service.free_result(result);
    }
}

bool local_query_runs_here(void) { return runs_here; }

static void *run(void *context) {
    const struct job *job = context;
    runs_here = true;
    if (service.enter_thread() == 0) {
        void *client = service.init(NULL);
        if (client) {
            job->work(client, job->context);
            service.close(client);
        }
        service.leave_thread();
    }
    return NULL;
}

bool local_query_try_to_reserve(void) { return pthread_mutex_trylock(&one_at_a_time) == 0; }

void local_query_release(void) { pthread_mutex_unlock(&one_at_a_time); }

// In a client's thread the server would take that client's session, which is in the midst of its commit. Returns 0, or an errno.
static int run_in_own_thread(struct job job) {
    pthread_attr_t attributes;
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, STACK_BYTES);
    pthread_t thread;
    const int error = pthread_create(&thread, &attributes, run, &job);
    pthread_attr_destroy(&attributes);
    if (!error) {
        pthread_join(thread, NULL);
    }
    return error;
}

bool local_query_after(const char *first, const char *query, struct text *answer) {
    struct call call = {first, query, answer, false};
    pthread_mutex_lock(&one_at_a_time);
    const int error = run_in_own_thread((struct job){ask, &call});
    pthread_mutex_unlock(&one_at_a_time);
    if (error) {
        text_format(answer, "no thread can be started: %s", strerror(error));
    }
    return call.succeeded;
}

struct reading {
    struct job job;
    bool has_run;
};

static void read_in_session(void *client, void *context) {
    static const char settings[] = "SET NAMES utf8mb4, sql_mode = '', lock_wait_timeout = 0, max_statement_time = 0, "
                                   "sql_quote_show_create = 1, time_zone = '+00:00', sql_select_limit = 1 << 62, sql_big_selects = 1, "
                                   "autocommit = 1";
    // By the node's global setting it might read rows that a client has not committed. The variable's name depends on the series.
    static const char isolation[] = "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED";
    struct reading *reading = context;
    reading->has_run = service.connect(client) && service.query(client, settings, sizeof settings - 1) == 0 &&
                       service.query(client, isolation, sizeof isolation - 1) == 0;
    if (reading->has_run) {
        reading->job.work(client, reading->job.context);
    }
}

bool local_query_session(local_work *work, void *context) {
    struct reading reading = {{work, context}, false};
    return local_query_is_possible() && run_in_own_thread((struct job){read_in_session, &reading}) == 0 && reading.has_run;
}

unsigned local_query_run(void *client, const char *statement, local_row *row, void *context) {
    if (strncmp(statement, "SELECT", strlen("SELECT")) == 0) {
        return local_query_select(client, statement, row, context);
    }
    return service.query(client, statement, strlen(statement)) == 0 ? 0 : service.error_number(client);
}

// Only the information schema makes temporary tables for these queries. So the scan of a large table keeps no other query waiting.
unsigned local_query_select(void *client, const char *query, local_row *row, void *context) {
    const bool runs_alone = strstr(query, "information_schema") || strncmp(query, "SHOW TABLES", strlen("SHOW TABLES")) == 0;
    if (runs_alone) {
        pthread_mutex_lock(&one_at_a_time);
    }
    void *result = service.query(client, query, strlen(query)) == 0 ? service.store_result(client) : NULL;
    if (runs_alone) {
        pthread_mutex_unlock(&one_at_a_time);
    }
    if (!result) {
        return service.error_number(client) ? service.error_number(client) : UINT_MAX;
    }
    const size_t count = service.count_fields(result);
    for (char **values; (values = service.fetch_row(result));) {
        const char *fields[LOCAL_FIELDS];
        for (size_t i = 0; i < LOCAL_FIELDS; i++) {
            fields[i] = i < count && values[i] ? values[i] : "";
        }
        row(context, fields);
    }
    service.free_result(result);
    return 0;
}
