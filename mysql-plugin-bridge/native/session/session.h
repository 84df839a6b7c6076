// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The connection to the sidecar, and the process of the sidecar where it is a child: their state, and how frames are sent.
#ifndef CARILLON_SESSION_H
#define CARILLON_SESSION_H

#include "base/frames.h"
#include "reconnect.h"
#include "silence.h"

#include <pthread.h>
#include <sys/types.h>
#include <sys/uio.h>

struct call;
struct event;
struct provider;

enum { SESSION_BUFFER_LENGTH = FRAME_LENGTH_MAX + (256 << 10) };

// Frames that nobody waits for, made by threads that may not wait for the socket either.
struct posts {
    pthread_mutex_t lock; // innermost
    uint8_t *bytes;
    size_t length;
    size_t capacity;
    _Atomic bool present;
};

// A Unix socket takes a message of this size whole or not at all.
enum { GATHERED_BYTES = 32 << 10 };

// CERTIFY frames that gather.c holds back. Written under write_lock.
struct gathered {
    uint8_t bytes[GATHERED_BYTES];
    size_t length;
    _Atomic uint32_t count;
    _Atomic int64_t longest_hold;
    _Atomic uint64_t first_call; // its client sees to it that all leave; 0: nothing is held
};

enum session_state { SESSION_DOWN = 0, SESSION_UP, SESSION_REFUSED, SESSION_STOPPED };

struct session {
    pthread_mutex_t write_lock;
    _Atomic int fd; // -1: down; written under write_lock
    pthread_mutex_t lock;
    pthread_cond_t changed;
    enum session_state state; // under lock
    int64_t down_since;       // under lock
    char *failure;            // why it was refused; under lock
    bool ever_up;
    _Atomic bool stop;
    int64_t leave_timeout;
    _Atomic int64_t leave_by; // when a leave that is under way ends, answered or not; else PARK_FOREVER
    int wake[2]; // pipe: ends the reader's sleep
    pthread_t reader;
    _Atomic bool reader_started;
    uint8_t *buffer;
    _Atomic int64_t received; // written by the reader
    int64_t released_sent;    // under write_lock
    uint64_t consumed_sent;   // under write_lock
    _Atomic int64_t wanted;   // somebody beside the sidecar waits until this is released; -1: nobody
    bool takes_stalls;        // under write_lock: NOTICES may end with a stall
    _Atomic bool takes_outcomes;
    _Atomic bool knows_locks; // all members know probes and named locks
    _Atomic bool takes_ddl;   // the sidecar is told of long DDL, which stock MySQL has not
    struct posts posts;
    struct gathered gathered;
    int64_t progress_at;      // under write_lock: when PROGRESS was sent
    struct event *partial;    // reader: a write set whose parts are still coming
    bool waiting_said;  // external, before the first connection
    int64_t no_welcome_since; // 0: there is a connection, or none was tried
    bool no_welcome_said;
    bool no_room_said;
    struct reconnect reconnect; // reader
    struct silence silence;     // reader
    int64_t unanswered;         // reader: how long the sidecar had not answered when its connection was given up; else 0
    bool lost_reported; // the server was told that the primary is gone
    _Atomic uint64_t id[2]; // session_id()
    // child.c
    bool external;
    char *socket_path;
    char *socket_address;     // the same, or a short name of it
    int state_fd;             // state directory, where the path is too long for a socket; else -1
    char *launcher;
    char *state_dir;
    char *state_link;         // carillon.dir, where that is in the data directory; else NULL
    pid_t child;
    bool child_served;        // it has welcomed this server
    int64_t child_started;
    int64_t respawn_pause;    // between two starts
    int isolation_slot;
};

// Closes the connection, and waits until a sidecar that is a child has ended.
void session_end_reader(struct provider *p);
// Waits until the session is up, as long as calls are held. False: it is not.
bool session_await(struct provider *p);
enum send_result { SEND_OK, SEND_DOWN, SEND_BROKEN };
// `call`, if given, counts as sent from the first byte on.
enum send_result session_send(struct provider *p, struct iovec *iov, int count, struct call *call);
// Under write_lock: sends the gathered frames, or drops them if there is no connection. False: the connection broke, or they are still
// held because the socket has no room and the caller may not wait.
bool session_flush_gathered(struct provider *p, bool may_wait);
enum send_result session_send_frame(struct provider *p, struct frame_out *frame);
// Builds nothing new: sends the frame, waits for its RESULT, sends it again to a new sidecar. Status of the answer, or CONN_FAIL.
wsrep_status_t session_call(struct provider *p, struct frame_out *frame, struct call *call, int64_t deadline);
// Its first half. After OK the caller must end the call with call_await.
wsrep_status_t session_begin_call(struct provider *p, struct frame_out *frame, struct call *call);
// Has the sidecar leave the group. At the deadline the connection ends (the reader makes another one), and whoever waits for room in its
// socket gives up.
wsrep_status_t session_leave(struct provider *p, struct call *call, int64_t deadline);
void session_set_state(struct session *s, enum session_state state, const char *failure);
// Waits until all of it is in the socket. False: the connection broke, or a leave has taken too long.
bool session_write(struct session *s, int fd, struct iovec *iov, int count);
void session_fail_calls(struct provider *p);
// Sleeps until `fd` can be read, the session shall stop, or the time is over. 1: readable, 0: time, -1: stop.
int session_sleep(struct session *s, int fd, int ms);

#endif
