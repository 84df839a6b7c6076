// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The appliers: threads with a session each, which the provider gives the write sets of other nodes.
#ifndef CARILLON_MYSQL_APPLY_H
#define CARILLON_MYSQL_APPLY_H

#include "base/provider.h"
#include "mysql/server/sql.h"

bool appliers_start(void);
// Once the provider has disconnected.
void appliers_join(void);
// Adds the session ids, with commas between them, of the appliers that have been at one write set since `before`. Tells whether any has.
bool appliers_add_slow(int64_t before, struct text *ids);
bool appliers_include(uint32_t session_id);

wsrep_cb_status_t apply_write_set(void *applier, const wsrep_ws_handle_t *handle, uint32_t flags, const wsrep_buf_t *data,
                                  const wsrep_trx_meta_t *meta, wsrep_bool_t *exit_loop);
// An empty transaction for a seqno that changes no data.
bool apply_nothing(void *applier, int64_t seqno);
struct sql *applier_session(void *applier);
// Of the write set that the calling thread applies; undefined for all other threads.
int64_t applier_seqno(void);

#endif
