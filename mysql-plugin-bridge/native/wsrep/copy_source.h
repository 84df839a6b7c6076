// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What a node does for a base or a snapshot that is copied from it: docs/internals/copies.md.
#ifndef CARILLON_COPY_SOURCE_H
#define CARILLON_COPY_SOURCE_H

#include "base/provider.h"
#include "write_set/binlog.h"

// A joiner ends its request with this word if its last snapshot has differed. Servers read no further than the address before it.
#define COPY_WITHOUT_DDL "without-ddl"

// Takes "base MILLISECONDS" and "base-without-ddl MILLISECONDS", which a base repeats while it runs. False: it is another request.
bool copy_source_request(struct provider *p, const char *request);
bool copy_source_has_base(void);
void copy_source_begin_donation(struct provider *p, struct bytes request);
void copy_source_end_donation(struct provider *p);
// The server has paused the node, as it does for a snapshot by rsync.
void copy_source_paused(struct provider *p);
// The calling client of MariaDB begins a statement, or has ended one.
void copy_source_statement_begins(struct provider *p, uint64_t connection, struct bytes account, struct bytes statement);
void copy_source_statement_ends(struct provider *p, uint64_t connection, bool has_failed);
// A client of MariaDB waits with its DDL while the gate is closed. False: the client has the reason why its statement fails.
bool copy_source_admits_ddl(struct provider *p, uint64_t connection);

#endif
