// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Sees that nothing moves, since whoever has the turn in the total order waits for a client's metadata lock, and ends that.
#ifndef CARILLON_WATCH_H
#define CARILLON_WATCH_H

#include "base/monitors.h"
#include "mariadb/server_locks.h"

#include <sys/types.h>

struct event;
struct provider;
struct trx;

// A thread in recv(), or a client's that replays.
struct applier {
    struct applier *next;
    void *thread;          // of the server
    pid_t os_thread;
    _Atomic int64_t seqno; // of what the server is applying; -1: nothing
    _Atomic bool commits;  // it has all the locks for that
    struct waiter waiter;  // for what that depends on
    int64_t worked_ns;     // on its run, without the waits for other write sets
    uint32_t exits_asked;  // since it took its event or run: the server asks once for each applier too many
    // What it has taken, from before it waits for other write sets to its end. Only its own thread reads the event.
    const struct event *task;
    _Atomic int64_t task_seqno; // 0: none
    _Atomic uint64_t task_bytes;
    _Atomic bool is_task_ddl;
};

// An own statement that is executed alone.
struct toi {
    struct toi *next;
    uint64_t connection_id;
    struct trx *trx;
    void *thread; // of the server
    struct waiter commit_waiter;
    struct waiter apply_waiter;
};

// What was done about a connection that is in the way.
struct dealt {
    uint64_t connection; // 0: none
    int64_t told_at;     // to give way; 0: not yet
    int64_t ended_at;    // as well
};

// Whoever has the turn waits for a lock of the server's clients. Of the watch's thread.
struct lockup {
    int64_t turn;
    int64_t since; // 0: it works
    bool said;
    struct dealt dealt[LOCK_HOLDERS_MAX];
    bool given_up;
    char reason[2 * STATEMENT_MAX + 128]; // for that
};

struct watch {
    // Held while the server is asked about its threads, which do not end meanwhile; outermost.
    pthread_mutex_t lock;
    pthread_cond_t wake;
    pthread_t thread;
    bool started;
    bool stop;
    bool blindness_said;
    int64_t end_patience; // with a connection that is to end
    struct applier *appliers;
    struct toi *tois;
    struct lockup lockup;
    void *pauser; // the server's thread that runs the DDL of `carillon alter` during its pause, or NULL
    int64_t given_way_at;    // by a client; those that retry bring the next lockup at once
    int64_t innodb_asked_at; // for the locks that keep the pauser waiting
    struct lockup lockup_of_ddl; // of the statement that write sets pass
};

struct turn_holder {
    pid_t os_thread; // 0: none
    bool awaits_metadata_lock;
};

// The thread that works on a seqno.
struct turn_owner {
    pid_t os_thread;     // 0: none
    uint64_t connection; // 0: the provider does not know it
    uint64_t bytes;
    bool is_ddl;
};

// The calling applier begins with that event; NULL: with none. Returns the one that it had.
const struct event *applier_note_task(struct applier *applier, const struct event *event);

void watch_init(struct watch *watch);
void watch_destroy(struct watch *watch);
void watch_stop(struct provider *p);
// The calling thread applies write sets, until it leaves.
void watch_enter(struct provider *p, struct applier *applier);
void watch_leave(struct provider *p, struct applier *applier);
// Those that wait for other write sets look for what was given to them early.
void watch_call_appliers(struct provider *p);
// The applier that is changing the rows of write set `seqno`. It finds none while the watch waits for the server.
struct turn_holder watch_applier_before_commit(struct provider *p, int64_t seqno);
// Among appliers, replays and the clients' DDL. False: none has `seqno`, or the watch waits for the server. `owner` then stays as it was.
bool watch_find_owner(struct provider *p, int64_t seqno, struct turn_owner *owner);
// The calling thread has paused the node, or resumes it.
void watch_pause(struct provider *p, bool is_paused);
// An own statement that is executed alone, from its place in the order to its end.
void watch_add(struct provider *p, struct toi *toi);
// NULL: the connection has none.
struct toi *watch_take(struct provider *p, uint64_t connection_id);

#endif
