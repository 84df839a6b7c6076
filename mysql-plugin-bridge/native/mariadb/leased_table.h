// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Refuses DDL of MariaDB's clients on the table that `carillon alter` changes.
#ifndef CARILLON_LEASED_TABLE_H
#define CARILLON_LEASED_TABLE_H

#include "base/lease.h"
#include "base/wsrep_abi.h"
#include "write_set/binlog.h"

// Whether a statement with these keys and events may be replicated. If not, the calling client has its error.
bool leased_table_admits(struct lease *lease, wsrep_conn_id_t connection, const wsrep_key_t *keys, size_t count, struct bytes events);

#endif
