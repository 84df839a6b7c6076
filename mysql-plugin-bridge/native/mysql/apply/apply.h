// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The appliers: threads with a session each, which the provider gives the write sets of other nodes.
#ifndef CARILLON_MYSQL_APPLY_H
#define CARILLON_MYSQL_APPLY_H

#include "base/provider.h"
#include "mysql/server/sql.h"

#define APPLIER_IS_SLOW (40 * MS)

struct applier_state {
    uint32_t id; // of its session
    int64_t seqno;
    int64_t busy_since;
    bool runs_ddl;
    bool awaits_errand;
};

bool appliers_start(void);
// Starts more if commits wait for the disk, and write sets for an applier. Only the thread that starts and joins appliers calls it.
void appliers_add_if_needed(struct sql *sql);
size_t appliers_count(void);
// Once the provider has disconnected.
void appliers_join(void);
// Fills in the appliers that have a write set, and returns their number. There is room for APPLIERS_MAX.
size_t appliers_at_work(struct applier_state *states);
// Whether one has been at its write set for APPLIER_IS_SLOW.
bool appliers_are_slow(void);
bool appliers_include(uint32_t session_id);

wsrep_cb_status_t apply_write_set(void *applier, const wsrep_ws_handle_t *handle, uint32_t flags, const wsrep_buf_t *data,
                                  const wsrep_trx_meta_t *meta, wsrep_bool_t *exit_loop);
// An empty transaction for a seqno that changes no data.
bool apply_nothing(void *applier, int64_t seqno);
struct sql *applier_session(void *applier);
// Of the write set that the calling thread applies; undefined for all other threads.
int64_t applier_seqno(void);

#endif
