// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The write sets that the binary log has after a crash, and InnoDB has not (docs/internals/binary-log.md, "After a crash").
#ifndef CARILLON_BINLOG_TAIL_H
#define CARILLON_BINLOG_TAIL_H

#include "write_set/binlog.h"

struct provider;

struct tail_transaction {
    int64_t seqno;    // its XID. That of a transaction with wsrep_on=OFF is no seqno, and may look like one
    uint32_t seconds; // the timestamp of its first table map
    struct mariadb_gtid gtid;
};

// Zeroed: it is empty.
struct binlog_tail {
    struct tail_transaction *transactions; // ascending by seqno
    size_t count;
    const char *doubt; // why the log may have more than these, or NULL
    bool is_encrypted;
};

// Finds the transactions after seqno `position` in the files that `index` lists, apart from the last one, which the server has just
// begun. It cuts off a transaction that the crash has left unfinished, at which replicas would stop.
void binlog_tail_read(const struct provider *p, const char *index, int64_t position, struct binlog_tail *tail);
// The last transaction up to that seqno, or NULL.
const struct tail_transaction *binlog_tail_up_to(const struct binlog_tail *tail, int64_t seqno);
void binlog_tail_free(struct binlog_tail *tail);

#endif
