// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Which thread of the server waits for whose metadata lock. The server's own search for deadlocks finds it; the threads are its own.
#ifndef CARILLON_SERVER_LOCKS_H
#define CARILLON_SERVER_LOCKS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { STATEMENT_MAX = 80, LOCK_HOLDERS_MAX = 16 };

struct lock_holder {
    uint64_t connection;
    uint64_t transaction; // its number in the provider
    bool idle; // between two statements
    bool is_applier;
    bool is_ordered; // what it runs has a seqno, so it must not fail on this node alone
    char statement[STATEMENT_MAX];
};

struct backup_holder {
    bool is_found;
    bool has_read_lock; // FLUSH TABLES WITH READ LOCK has got its lock
    uint64_t connection;
};

// The calling thread, as the server knows it; NULL: it is none of the server's, or that does not export what is needed here.
void *server_thread(void);
uint64_t server_connection(const void *thread);
// The thread object of `connection`, which is the caller's own; NULL: the server does not show it.
void *server_own_thread(uint64_t connection);
// Whether the calling thread has a metadata lock on this table, or the server does not show that.
bool server_may_hold_table_lock(const char *database, const char *table);
// Whether the calling thread surely has a metadata lock on this table, be it only one for reading.
bool server_holds_any_table_lock(const char *database, const char *table);
// False if the calling thread surely lacks the lock of LOCK TABLES ... WRITE.
bool server_may_have_locked_for_writing(const char *database, const char *table);
// False if the calling thread surely lacks the lock of DDL for which a backup waits.
bool server_may_block_backup(void);
// What a thread executes, as far as a log may have it: the verb and what it is about.
void server_statement(void *thread, char *text, size_t size);
// Which connections keep `thread` from the metadata lock that it waits for, and wait for none; returns how many. The server's own threads,
// such as InnoDB's purge, have none, and give back what they took. `thread` must not end meanwhile.
int server_lock_holders(void *thread, struct lock_holder *holders, int max);
// The same for a connection, which may end meanwhile.
int server_lock_holders_of(uint64_t connection, struct lock_holder *holders, int max);
// False: there is no such connection.
bool server_describe(uint64_t connection, struct lock_holder *session);
// Whether that connection is in that transaction, and has not finished a rollback of it. False, too, if the server does not show that.
bool server_has_open_transaction(uint64_t connection, uint64_t transaction);
// Where the server executes write set `seqno` under a thread object that is made within the call, as it does with fragments of other nodes'
// transactions: calls `visit` with that, if it waits for a metadata lock. It cannot end meanwhile. `other` is any thread of the server.
void server_visit_waiting(void *other, int64_t seqno, void (*visit)(void *thread, void *argument), void *argument);
// The same for the thread of a connection.
void server_visit_waiting_connection(uint64_t connection, void (*visit)(void *thread, void *argument), void *argument);
// Whether a write waits for a lock of FLUSH TABLES or BACKUP STAGE, and whose that is. `other` is any thread of the server.
struct backup_holder server_find_backup_holder(void *other);
// Interrupts the statement of a client that keeps `thread` from a metadata lock while it waits for one itself. False: there is none.
// `prepare` gets that client's session first, under the locks of a kill.
bool server_interrupt_waiter(void *thread, struct lock_holder *waiter, void (*prepare)(void *session));
// Has the server abort the transaction of `connection`, which keeps `thread` from a metadata lock, as it does for one of a row. False: it
// has none.
bool server_abort_holder(void *thread, uint64_t connection);
// The same for a connection that keeps `thread` from a lock in InnoDB, unless it is an applier.
void server_abort_transaction(void *thread, uint64_t connection);
// Ends `connection`, which keeps `thread` from a metadata lock, as KILL does.
void server_end_holder(void *thread, uint64_t connection);
// Ends any connection so, unless what it runs has a seqno. Returns whether it has.
bool server_end_client(uint64_t connection);
// Called by the client's own thread, whose transaction is rolled back and is to be applied again: gives back the metadata locks that it has
// all the same, as those of LOCK TABLES.
void server_release_locks(uint64_t connection);
// Called by the client's own thread while it replays: ends its connection before it gets an answer. False: that is not possible.
bool server_end_replayed(uint64_t connection);
// The beginning of a statement, up to the first value: what stands behind that may be secret.
void statement_name(const char *statement, char *text, size_t size);

#endif
