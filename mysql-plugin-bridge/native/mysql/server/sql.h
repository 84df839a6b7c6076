// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Sessions within the server. They have all rights, and neither a connection nor an account.
#ifndef CARILLON_MYSQL_SQL_H
#define CARILLON_MYSQL_SQL_H

#include "base/text.h"
#include "server.h"

#include <pthread.h>
#include <stdatomic.h>

enum { SQL_FIELDS_MAX = 40 };

struct sql {
    void *session;
    _Atomic uint32_t id; // as in the process list
    unsigned error;      // of the latest statement
    bool has_been_client;
    char message[512];
    struct text statement;
    struct text own_variables;     // of an applier's session, once DDL has needed them: see annotation.c
    struct text changed_variables; // those of them that have another node's value, with their own
};

// A field that is NULL is empty.
typedef void sql_row(void *context, const char *const *fields);

struct sql_thread {
    pthread_t thread;
    bool is_started;
    void (*run)(struct sql *, void *context);
    void *context;
    struct sql sql;
};

// A thread with a session. False: there is none, and the log says why.
bool sql_thread_start(struct sql_thread *thread, void (*run)(struct sql *, void *context), void *context);
void sql_thread_join(struct sql_thread *thread);
// The observers let such threads pass.
bool sql_is_own_thread(void);
// From now on they treat the calling thread as a client's, so its statements are replicated. False: it has no session.
bool sql_become_client(struct sql *sql);

// The first statement opens the session, and so does the first one after it was killed. All return false where `error` is set.
bool sql_run_text(struct sql *sql, const char *text, size_t length);
// Leaves `statement` empty.
bool sql_run_built(struct sql *sql, struct text *statement);
bool sql_run(struct sql *sql, const char *format, ...) __attribute__((format(printf, 2, 3)));
bool sql_select(struct sql *sql, sql_row *row, void *context, const char *format, ...) __attribute__((format(printf, 4, 5)));
// The same in the form of a server_reader's method: it returns the number of the error, or 0.
unsigned sql_read(void *sql, const char *query, sql_row *row, void *context);
// The first field of the last row, to be freed; empty without a row, NULL after an error.
char *sql_value(struct sql *sql, const char *format, ...) __attribute__((format(printf, 2, 3)));
// Has CURRENT_USER() be that account; the rights stay. NULL: the plugin's own name.
void sql_act_as(struct sql *sql, const char *user, const char *host);
// Sets the session's max_allowed_packet, which no statement can do. 0: the global value.
void sql_limit_packets(struct sql *sql, uint64_t bytes);
// Assignments for a session that is about to open a client's table. The global values may have changed since it began: see opening.h.
#define SQL_OPENS_AS_CLIENTS "div_precision_increment = DEFAULT, lc_time_names = DEFAULT"
// Frees an open session from parser_max_mem_size and the limits of the binary log's caches. It must not have written yet.
bool sql_lift_limits(struct sql *sql);
// Sets the default database without a look whether it exists, which no statement can do. Empty: the session has none.
bool sql_set_database(struct sql *sql, const char *name);
// The sql_mode of these sessions.
unsigned long long sql_own_mode(void);
// Gives the variables by which statements are read the values of a new session again.
bool sql_reset(struct sql *sql);
void sql_close(struct sql *sql);

#endif
