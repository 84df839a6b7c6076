// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What a batch relies on in MariaDB. Each fact is proved on write sets that the running server applies alone, before a batch uses it
// (docs/internals/speed.md, "Batches").
#ifndef CARILLON_BATCH_PROOF_H
#define CARILLON_BATCH_PROOF_H

#include "write_set/binlog.h"

#include <stdatomic.h>

struct provider;

enum { PROVED_TABLES = 4096, GTID_SERVER_WORDS_MAX = 64 };

enum batch_proof_state { PROOF_OPEN, PROOF_HOLDS, PROOF_FAILED };

// Zeroed: nothing is proved. What is not atomic is written only by the thread that has the turn in the commit order.
struct batch_proof {
    _Atomic enum batch_proof_state state;
    uint32_t samples;
    uint64_t words_before[GTID_SERVER_WORDS_MAX]; // of the server's object for GTIDs, before the commit at hand
    uint64_t ruled_out;                           // a bit for each word that does not count the commits
    _Atomic uint64_t *commit_count;
    _Atomic uint64_t *copy_of_count;        // a second word that has grown in each turn
    _Atomic uint64_t generation;            // of the tables' definitions
    _Atomic uint64_t tables[PROVED_TABLES]; // that can roll back: hashes of name and generation
};

// An applier has the turn with one write set that batch_admits. Returns whether batch_proof_committed is to follow within that turn.
bool batch_proof_learn(struct provider *p, struct bytes events);
void batch_proof_committed(struct provider *p);
// DDL may have changed the engine of a table.
void batch_proof_forget_tables(struct batch_proof *proof);
// This node applies no more batches until its server restarts. Logs the reason.
void batch_proof_give_up(struct provider *p, const char *reason);
// Whether all tables that this write set changes are proved to roll back.
bool batch_proof_covers(struct batch_proof *proof, struct bytes events);

// The rest is for an applier that has the turn with a batch.

// Whether the server is about to commit. Otherwise it has rolled the batch back, and only writes its position.
bool server_is_committing(void);
// Whether the transaction has changed a table that cannot roll back.
bool server_has_changed_for_good(void);
// The server numbers its GTIDs by counting commits, so the commit of a batch must count for `more` others.
void batch_proof_count_commits(struct batch_proof *proof, uint64_t more);

#endif
