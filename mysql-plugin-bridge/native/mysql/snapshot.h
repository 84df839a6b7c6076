// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Snapshots by the server's clone plugin: docs/internals/mysql.md, "Snapshots".
#ifndef CARILLON_MYSQL_SNAPSHOT_H
#define CARILLON_MYSQL_SNAPSHOT_H

#include "addresses.h"
#include "provider.h"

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
void snapshot_add_request(const struct snapshot_request *request, struct text *to);
bool snapshot_read_request(const void *bytes, size_t length, struct snapshot_request *request);
// At the start: finds whether a snapshot that began at that time (0: none) is complete, and removes what is of the donor alone.
bool snapshot_tidy(struct sql *sql, int64_t began_ms, bool *is_complete);
// Once the node stops: ends what it gives or takes.
void snapshot_stop(void);

// ---- joiner.c
wsrep_cb_status_t snapshot_request(void *context, void **request, size_t *length);
void joiner_stop(void);

// ---- donor.c
wsrep_cb_status_t snapshot_donate(void *context, void *applier, const wsrep_buf_t *request, const wsrep_gtid_t *state_id,
                                  const wsrep_buf_t *state, wsrep_bool_t bypass);
void donor_stop(void);

#endif
