// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Snapshots by the server's clone plugin: docs/internals/mysql.md, "Snapshots".
#ifndef CARILLON_MYSQL_SNAPSHOT_H
#define CARILLON_MYSQL_SNAPSHOT_H

#include "base/provider.h"
#include "mysql/node/addresses.h"

enum { SECRET_DIGITS = 32 };

// The joiner's word to its donor, through the group. Both secrets are made for this once.
struct snapshot_request {
    struct address address;
    char greeting[SECRET_DIGITS + 1]; // with which the donor begins
    char password[SECRET_DIGITS + 1]; // of the account that the donor makes
};

// Accounts of donations begin with this. They end with the first digits of the greeting.
#define SNAPSHOT_ACCOUNT "carillon.sst."
enum { SNAPSHOT_ACCOUNT_DIGITS = 8, SNAPSHOT_DONE = 'D' };

// ---- snapshot.c
bool snapshot_make_secret(char secret[SECRET_DIGITS + 1]);
void snapshot_add_request(const struct snapshot_request *request, struct text *to);
bool snapshot_read_request(const void *bytes, size_t length, struct snapshot_request *request);
// At the start: finds whether a snapshot that began at that time (0: none) is complete.
bool snapshot_check(struct sql *sql, int64_t began_ms, bool *is_complete);
// How far a clone came that began at that time, and has failed. While it is checking, the data is untouched.
enum clone_stage { CLONE_CHECKING, CLONE_DROPPING, CLONE_COPYING };
enum clone_stage snapshot_failed_at(struct sql *sql, int64_t began_ms);

// ---- snapshot_account.c
bool snapshot_account_create(struct sql *sql, const struct snapshot_request *request);
bool snapshot_account_drop(struct sql *sql, const struct snapshot_request *request);

// ---- snapshot_objects.c. False: see sql->message.
// At each start: drops the accounts of donations, which a crash has left or a clone has copied.
bool snapshot_drop_accounts(struct sql *sql);
// Makes all schemas writable, since the clone plugin cannot drop a read-only one. `undo` gets the statements that restore them.
bool snapshot_unlock_schemas(struct sql *sql, struct text *undo);
bool snapshot_relock_schemas(struct sql *sql, const struct text *undo);
// Drops the users' schemas, after the clone plugin has begun to do so and failed. It cannot quote a name that has a backtick.
bool snapshot_drop_schemas(struct sql *sql);

// ---- snapshot_catalog.c. False: see sql->message.
// Adds the server's catalog, as base/copy_catalog.h describes it.
bool snapshot_add_catalog(struct sql *sql, struct text *catalog);
// Keeps the donor's catalog for the start on the clone. NULL removes an earlier one.
void snapshot_keep_catalog(const char *catalog);
// At that start: finds whether the clone counts. It fails if too many clones in a row have differed.
bool snapshot_compare(struct sql *sql, const char *directory, bool *counts);
bool snapshot_was_rejected(const char *directory);

// ---- joiner.c
wsrep_cb_status_t snapshot_request(void *context, void **request, size_t *length);
// Once the node stops: ends the clone that it takes.
void joiner_stop(void);

// ---- donor.c
wsrep_cb_status_t snapshot_donate(void *context, void *applier, const wsrep_buf_t *request, const wsrep_gtid_t *state_id,
                                  const wsrep_buf_t *state, wsrep_bool_t bypass);
// Once the node stops: ends the clone that it gives.
void donor_stop(void);

#endif
