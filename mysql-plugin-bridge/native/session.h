// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The connection to the sidecar, and the process of the sidecar where it is a child.
#ifndef CARILLON_SESSION_H
#define CARILLON_SESSION_H

#include "ahead.h"
#include "calls.h"
#include "reconnect.h"
#include "silence.h"

#include <sys/types.h>
#include <sys/uio.h>

struct provider;
struct event;

// Frames that nobody waits for, made by threads that may not wait for the socket either.
struct posts {
    pthread_mutex_t lock; // innermost
    uint8_t *bytes;
    size_t length;
    size_t capacity;
    _Atomic bool present;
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
    bool takes_health;        // under write_lock: the sidecar knows HEALTH
    bool takes_product;       // under write_lock: SERVER may end with the server's kind and version
    bool takes_server;        // under write_lock: the sidecar knows SERVER
    _Atomic bool takes_skip_votes; // the sidecar answers a vote to skip a write set
    struct posts posts;
    int64_t progress_at;      // under write_lock: when PROGRESS was sent
    struct event *partial;    // reader: a write set whose parts are still coming
    struct ahead ahead;       // reader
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

// What the group calls this server: another one each time that it connects, as with Galera. A server takes a view of the same members
// as the last one for the end of a time without any, and gives up what it has of open streaming transactions.
wsrep_uuid_t session_id(const struct session *session);
void session_new_id(struct session *session);

// All that a connection needs, but nobody who makes it.
bool session_prepare(struct provider *p, char *reason, size_t reason_size);
wsrep_status_t session_start(struct provider *p);
// Closes the connection, and waits until a sidecar that is a child has ended.
void session_end_reader(struct provider *p);
void session_stop(struct provider *p);
// Waits until the session is up, as long as calls are held. False: it is not.
bool session_await(struct provider *p);
enum send_result { SEND_OK, SEND_DOWN, SEND_BROKEN };
// `call`, if given, counts as sent from the first byte on.
enum send_result session_send(struct provider *p, struct iovec *iov, int count, struct call *call);
// Sends now if the socket takes it, else as soon as it does, also on the next connection. Never blocks. The frame is a short one. False:
// there is no connection, or too much waits.
bool session_post(struct provider *p, const uint8_t *frame, size_t length);
bool session_post_frame(struct provider *p, struct frame_out *frame);
void session_flush_posts(struct provider *p);
void session_drop_posts(struct provider *p);
enum send_result session_send_frame(struct provider *p, struct frame_out *frame);
// Builds nothing new: sends the frame, waits for its RESULT, sends it again to a new sidecar. Status of the answer, or CONN_FAIL.
wsrep_status_t session_call(struct provider *p, struct frame_out *frame, struct call *call, int64_t deadline);
// Has the sidecar leave the group. At the deadline the connection ends (the reader makes another one), and whoever waits for room in its
// socket gives up.
wsrep_status_t session_leave(struct provider *p, struct call *call, int64_t deadline);
// Tells how far this node is where that is worth a frame. Never blocks.
void session_progress(struct provider *p, bool always);
// Acts upon a whole frame; false: the session must end, `reason` says why.
bool dispatch(struct provider *p, const uint8_t *frame, size_t length, char *reason, size_t reason_size);
// Something was released, or somebody begins to wait for that: tells it at once where it is enough. Never blocks.
void session_released(struct provider *p);

// ---- child.c

bool child_prepare(struct provider *p, char *reason, size_t size);
bool child_spawn(struct provider *p, char *reason, size_t size);
void descriptors_close_from(int first);
void descriptors_close_listed(int first); // where the kernel does not do it

// What to add to a message: that AppArmor or SELinux may be why `error` came. Empty with others; valid until the next call of this thread.
enum { CONFINEMENT_LENGTH = 256 };
const char *confinement(int error);
const char *confinement_by(const char *label_file, int error, char *text, size_t size);
// True if it ended (and is reaped now); `status` as of waitpid.
bool child_ended(struct provider *p, int *status);
void child_stop(struct provider *p);
// It hung, so its connection was given up `since` ago, by which it would have ended. It is killed, so that another can be started.
void child_end_hanging(struct provider *p, int64_t since);
void child_cleanup(struct provider *p);
// In a new process, in the memory of its parent after vfork: only system calls, and nothing is written but on its stack. It has nothing of
// the server's signals and terminal, and ends with it.
void child_detach(pid_t parent, void (*on_term)(int));
// The variables of this process but those that begin so, to be freed; NULL: memory ran out.
char **environment_without(const char *start);

// ---- state_dir.c

bool state_dir_choose(struct provider *p, char *reason, size_t size);
// Once the sidecar has taken the state: makes the link, and keeps the server from listing it as a database.
void state_link_begin(struct provider *p);
// Snapshot scripts follow the link, so it is removed while one runs, and made again afterwards.
void state_link_hide(struct provider *p);
void state_link_hide_from(struct provider *p, const char *method);
void state_link_make(struct provider *p);

// ---- disk_space.c

// False: the state directory takes nothing, and `reason` says why.
bool room_for_state(const char *dir, char *reason, size_t size);

#endif
