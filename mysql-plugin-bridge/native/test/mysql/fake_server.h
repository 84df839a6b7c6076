// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A MySQL server as far as the plugin sees one: caches of the binary log, collations, GTIDs, and sessions that follow a script.
#ifndef CARILLON_FAKE_SERVER_H
#define CARILLON_FAKE_SERVER_H

#include "base/park.h"
#include "mysql/node/node.h"
#include "mysql/server/settings.h"
#include "test/fake_sidecar.h"
#include "write_set/binlog.h"

#include <poll.h>

#define COUNT(array) (sizeof(array) / sizeof *(array))
#define HISTORY "abababab-abab-abab-abab-abababababab" // the fake sidecar's
#define SERVER_UUID "cdcdcdcd-cdcd-cdcd-cdcd-cdcdcdcdcdcd"
#define AWAIT(condition)                                                                                                                   \
    for (const int64_t deadline = now_ns() + 60 * SECOND; !(condition); poll(NULL, 0, 1))                                                  \
    CHECK(now_ns() < deadline)

enum { HISTORY_SOURCE = 7, COLLATION_LATIN1 = 8, SEQNOS_MAX = 4096 };

struct cache {
    char before_storage[CACHE_STORAGE_OFFSET];
    void *const *functions;
    struct bytes rest;
    size_t piece_length; // 0: all at once
    uint8_t *piece;
};

// A client's connection, or a session of the plugin. It begins with the description that observers get, laid out as in 8.0.
struct server_thread {
    struct observed observed;
    _Alignas(8) char unread[16];
    struct observed_gtid gtid;
    struct observed_caches caches;
    struct cache transaction;
    struct cache statement;
    struct transaction_outcome outcome;
    unsigned error;
    char message[512]; // of a session: its account
    unsigned warnings;
    int command;
    bool lacks_routine_access;
    uint64_t variables[SERVER_VARIABLES];
    uint64_t values[SESSION_VALUES];
    void *innodb_transaction;
    _Atomic bool has_released_read_locks;
    _Atomic bool is_killed;
    _Atomic int asked_if_killed;
};

extern _Atomic int shutdowns;
extern unsigned folds_names;

void fake_server_start(void);
// Becomes the calling thread's client, with `events` in its transaction's cache. Its command fits the first statement among them.
void client_begin(THD *client, struct bytes events);
// The calling thread goes on with a client that another has begun.
void client_resume(THD *client);
// The server's number for a command, by its name; one that the plugin does not know for any other name.
int command_named(const char *name);
// A value of the variable time_zone: SYSTEM, or +13:00.
uint64_t time_zone(bool is_system);
// What the server does between before_commit and after_commit.
void client_commit(THD *client);

// Patterns are those of fnmatch(). The latest one that fits counts; other statements succeed, and have no rows.
void script_rows(const char *pattern, const char *rows); // "a|b;c|d"
// Of the next such statement. ER_SESSION_WAS_KILLED ends its session.
void script_error(const char *pattern, unsigned error);
// Such statements wait until there is another pattern, or NULL.
void script_hold(const char *pattern);
int statements_held(void);
// Whether the statements since the last call fit the pattern; NULL fits all. Each ends with "; ". BINLOG has its events in words.
bool ran(const char *pattern);

// gtid_executed is `others`, and those of HISTORY that were committed.
void executed_reset(const char *others);
void executed_add(int64_t first, int64_t last);
// The session that committed it; 0: none has.
uint32_t executed_by(int64_t seqno);

// The plugin as the only node of a new cluster, whose first seqno is 101.
void cluster_start(struct fake *sidecar);
void cluster_stop(struct fake *sidecar);
// Removes the plugin's files.
void directory_empty(const char *directory);

#endif
