// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The guard: what a client sends to MariaDB is replicated rightly, or refused with a reason (docs/internals/guard.md). In another server,
// and in a MariaDB that lacks a symbol, all these functions admit everything and change nothing.
#ifndef CARILLON_GUARD_H
#define CARILLON_GUARD_H

#include "base/provider.h"
#include "write_set/binlog.h"

struct row_time_zone;
struct statement;
struct write_set;

// What the guard needs of the parts above it.
struct guard_host {
    struct provider *provider;
    // Waits until the server has all that was committed before, or until that fails.
    void (*catch_up)(struct provider *p);
    // Whether the write set keeps rows that the server has undone, now that the statement with that id has failed.
    bool (*keeps_undone_rows)(struct provider *p, uint64_t transaction, uint64_t query_id, bool has_engine_rolled_back);
    // The calling thread is an applier that has just run a statement in total order. Its session still has the error, if there is one.
    void (*has_applied_statement)(void);
    // The calling thread is a client's. It begins a statement, or has ended one.
    void (*statement_begins)(struct provider *p, uint64_t connection, struct bytes account, struct bytes statement);
    void (*statement_ends)(struct provider *p, uint64_t connection, bool has_failed);
    // The calling thread has ended CREATE TABLE ... SELECT, and released the table. False: it lacks a default that the other nodes give it.
    void (*has_created_table)(struct provider *p, bool is_complete);
    // The calling thread begins an event of the scheduler. See scheduler_run_is_refused.
    void (*judge_event)(struct provider *p);
    // The functions of client/sessions.h.
    bool (*session_statement_begins)(void *session, const struct statement *statement);
    void (*session_statement_ends)(void *session, bool has_failed);
    void (*session_was_reset)(void *session);
    void (*session_disconnects)(void *session);
    void (*session_is_released)(void *session);
};

void guard_start(struct guard_host host);
void guard_stop(const struct provider *p);

// A client's statement is about to be sent. False: the client has the reason. Otherwise `completed` has the events to send instead, or
// stays empty.
bool guard_admits_statement(struct bytes events, const wsrep_key_t *keys, size_t key_count, struct text *completed);
// Every node asks this at the statement's place in the order, and all get the same answer. True: no node runs it. A client has the reason.
// False: the node has prepared its table for the statement, which may have taken long. See equal_values.h.
bool guard_withdraws_statement(struct bytes events);
// The same for a statement that other DDL has overtaken. Its client can simply repeat it, as after a conflict.
bool guard_finds_statement_outdated(struct bytes events);
// A client is about to run its statement at that place, as all other nodes do. See own_statement.h.
void guard_begin_own_statement(void);
void guard_end_own_statement(void);
// The calling thread has a new session, in which it is about to replay its client's transaction.
void guard_begin_replay(struct bytes events);
// The calling thread is an applier, and is about to apply a write set. `is_repeated`: a try has failed for a reason of this node. False:
// it takes `events` as they are, and not `adapted`.
bool guard_begin_applying(struct bytes events, uint32_t flags, bool is_repeated, struct text *adapted);
void guard_end_applying(uint32_t flags);
// Whether the calling thread runs a statement in total order.
bool guard_runs_statement(void);

// The calling thread's transaction has got the key of a row. See row_time_zone.h.
void guard_note_row(struct row_time_zone *zone);
// Its write set has all keys, and no event yet. Adds those that must come before the server's.
void guard_add_first_events(const struct write_set *ws, struct row_time_zone *zone, struct text *events);
// Takes the rows of local tables out of a transaction whose events are in memory.
void guard_cut_local_rows(struct write_set *ws);
// A transaction or a fragment is about to be sent. False: other nodes could not apply it, or would get other rows.
bool guard_admits_rows(const struct write_set *ws, const struct row_time_zone *zone, uint32_t flags);
// Whether the calling thread runs a statement for which InnoDB may fill an empty table in bulk.
bool guard_inserts_in_bulk(void);
// The id of the calling thread's statement if its transaction locks no gaps where it looks for children, and else INT64_MAX.
int64_t guard_lacks_gap_locks_since(void);
// Whether the functions of unchecked_rows.h are to be called.
bool guard_protects_unchecked_rows(void);
// Whether the calling thread applies the transactions of a replica's source.
bool guard_runs_replica(void);
// False if the calling thread surely runs no text that its client has sent, but a prepared statement or a stored program.
bool guard_may_run_client_text(void);
// Whether the calling client is under LOCK TABLES.
bool guard_has_locked_tables(void);
// Whether the host will hear has_created_table at the end of the calling thread's statement.
bool guard_completes_created_table(void);
// All statements that have begun have lower ids than this.
uint64_t guard_next_query_id(void);
// What this server tells the guards of the other nodes, once it runs; and what those have told it. See node_facts.h.
void guard_add_facts(struct text *facts);
void guard_hear_facts(const char *lines, size_t length);

#endif
