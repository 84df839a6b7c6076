// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The lease under which this node reads without asking its group: docs/internals/ring.md, section 7. The sidecar keeps it in shared memory.
#ifndef CARILLON_READ_LEASE_H
#define CARILLON_READ_LEASE_H

#include <stdbool.h>
#include <stdint.h>

struct provider;

// The reader calls these two when a sidecar that gives leases has welcomed it, and when the connection has ended.
void read_lease_begin(struct provider *p);
void read_lease_end(void);
// False: there is no lease at `now`. Otherwise a read that began before `now` is fresh once the server has committed `seqno`.
bool read_lease_holds(int64_t now, int64_t *seqno);
// The seqno of a DDL statement at which the order shows all servers to stand, or INT64_MAX.
int64_t read_lease_blocking_ddl(void);
// Whether a read should call read_lease_renew.
bool read_lease_is_due(int64_t now);
// Never blocks. It also tells the other nodes that this one has readers.
void read_lease_renew(struct provider *p, int64_t now);

#endif
