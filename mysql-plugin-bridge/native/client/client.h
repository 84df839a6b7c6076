// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the provider remembers of a session of the server, and what it asks of either kind of server about one.
#ifndef CARILLON_CLIENT_H
#define CARILLON_CLIENT_H

#include "base/provider.h"
#include "base/text.h"
#include "handler_layout.h"

// How a wait of a client ends.
enum wait_end {
    WAIT_OVER,
    WAIT_TIMED_OUT,
    WAIT_CUT_OFF,    // the node is in no primary view
    WAIT_KILLED,     // the server has its reason
    WAIT_IN_THE_WAY, // an applier needs one of the session's locks
    WAIT_OUTDATED_LOGIN
};

#define WAIT_TIMED_OUT_TEXT "Lock wait timeout exceeded: this node is too far behind. Use another one, or SET wsrep_sync_wait = 0"
#define WAIT_OUTDATED_LOGIN_TEXT "Connection was killed: it has logged in while this node lacked a change of the accounts. Connect again"

enum session_kind { RUN_BY_SERVER, RUN_BY_REPLICA, RUN_BY_CLIENT };

// Each function is called by the session's own thread, except `disconnect`.
struct client_server {
    // An event's session is a client's. One that does not replicate is the server's, as is an applier's.
    enum session_kind (*kind_of)(void *session);
    bool (*wants_fresh_reads)(void *session);
    // Whether appliers may wait for the session as long as it likes, as for a backup.
    bool (*may_stop_appliers)(void *session);
    // The session has waited for the appliers for a moment. WAIT_OVER: it may wait on.
    enum wait_end (*look)(void *session, bool is_stuck);
    // Gives the running statement its error.
    void (*fail)(void *session, enum wait_end reason);
    void (*disconnect)(uint64_t connection);
    // A server has one of these two: the number of the session's transaction, or whether an engine has joined one that is still open.
    uint64_t (*transaction)(const void *session);
    bool (*has_transaction)(void *session);
    // Adds the name of a lock, which is a String of the server, in the form that the server compares.
    void (*add_lock_name)(void *string, struct text *to);
};

// What was found out about an open handler.
struct known_handler {
    const void *handler;
    int32_t table; // its number in `locks`; -1: its locks do not matter
    bool uses_first_index;
    bool has_naming;
    struct row_naming naming;
};

enum { KNOWN_HANDLERS = 32 };

struct named_lock {
    uint64_t name;
    uint64_t count;
};

// Only the session's own thread uses it.
struct client {
    void *_Atomic session; // NULL: the record is spare
    uint64_t connection;
    bool has_logged_in;
    bool is_login_unconfirmed; // the node may have lacked a change of an account
    uint64_t accounts_at_login;

    uint64_t transaction;
    uint32_t open_tables;
    bool is_committing;
    struct held_locks locks;
    struct known_handler handlers[KNOWN_HANDLERS];
    int losses;           // how many of its write sets in a row have failed certification
    int64_t claims_since; // the seqno of the latest of those
    struct text locked_tables; // names, as in statement.h, of its latest LOCK TABLES

    struct named_lock *named;
    size_t named_count;
    int64_t named_since;   // the seqno of its earliest grant
    uint64_t named_losses; // how often the node had lost its named locks by then
    struct client *next_holder; // in the list of named_locks.c
    struct client *next;
};

// False: the server lacks what all parts of this folder need.
bool clients_start(struct provider *p, const struct client_server *server);
void clients_stop(const struct provider *p);
// NULL while no provider serves.
extern struct provider *_Atomic client_provider;
extern const struct client_server *client_server;

void *client_session(void);
bool client_has_locked_tables(void *session);
// NULL: the session has no record.
struct client *client_find(void *session);
// Makes one if it has none. NULL: memory ran out.
struct client *client_of(void *session);
// It must have no named locks.
void client_forget(struct client *client);
// Its transaction has ended.
void client_forget_locks(struct client *client);

#endif
