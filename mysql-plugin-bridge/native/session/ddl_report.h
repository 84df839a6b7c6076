// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What this server tells its sidecar of the latest long DDL statement: the frame LONG_DDL. No function waits for the socket, but for the
// two that say so.
#ifndef CARILLON_DDL_REPORT_H
#define CARILLON_DDL_REPORT_H

#include "mariadb/server_locks.h"

#include <pthread.h>

struct provider;

enum ddl_phase { DDL_ENDED, DDL_BLOCKING, DDL_OPEN, DDL_REPEATED }; // as in the frame
enum { OBSTACLE_MAX = 256 };

// A statement that runs here.
struct ddl_run {
    int64_t seqno;
    int64_t began_at;
    const char *words;
    bool is_own; // its client is of this server
    uint64_t connection;
};

struct ddl_report {
    pthread_mutex_t lock; // no other lock is taken under it
    uint64_t number;
    int64_t seqno; // -1: there was no long statement
    enum ddl_phase phase;
    int64_t began_at;
    int64_t ended_at;
    char words[STATEMENT_MAX];
    char obstacle[OBSTACLE_MAX];
    int64_t promised;
    uint64_t connection;
    int64_t stopped_at;
    uint32_t held_clients;
};

void ddl_report_init(struct ddl_report *report);
void ddl_report_destroy(struct ddl_report *report);
// The statement is in this phase now, which is not DDL_OPEN.
void ddl_report_phase(struct provider *p, const struct ddl_run *run, enum ddl_phase phase, const char *obstacle);
// Waits for the sidecar's consent to open the statement. False: `obstacle` says why there is none.
bool ddl_report_open(struct provider *p, const struct ddl_run *run, char obstacle[OBSTACLE_MAX]);
// Whether the group may have heard that the client of `seqno` gets no answer before the release.
bool ddl_report_has_promised(struct provider *p, int64_t seqno);
// No promise up to `seqno` is to be repeated any more.
void ddl_report_withdraw_promise(struct provider *p, int64_t seqno);
// One more client is held back, or one less.
void ddl_report_held(struct provider *p, int change);
// The open statement `seqno` waits for a lock of this connection; 0: of none.
void ddl_report_lock_holder(struct provider *p, int64_t seqno, uint64_t connection);
// This write set waits for the open statement. Returns whether it is the first one.
bool ddl_report_stopped(struct provider *p, int64_t seqno);
// Under write_lock: writes the report to a new connection, and waits for the socket. False: the connection broke.
bool ddl_report_greet(struct provider *p, int fd);
// Sends the report again, in case that it has changed since the greeting.
void ddl_report_repeat(struct provider *p);

#endif
