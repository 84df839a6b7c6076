// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The file carillon.state in the data directory: what must be true for gtid_executed to be a position in the group's history.
#ifndef CARILLON_MYSQL_VOUCHER_H
#define CARILLON_MYSQL_VOUCHER_H

#include "mysql/server/gtids.h"

struct voucher {
    char history[UUID_TEXT_BYTES]; // empty: the data has never been a node's
    uint64_t others;               // hash of the GTIDs that are not of that history
    char boot[UUID_TEXT_BYTES];    // not empty: commits since this boot of the machine may not have reached the disk
    char cloned[UUID_TEXT_BYTES];  // not empty: a snapshot of this history was begun
    int64_t cloned_at;             // then, in milliseconds since 1970
    bool follows;                  // a source's GTIDs are being added, so `others` may be outdated
    uint64_t own;                  // then this counts: the hash of the GTIDs that have the server's own uuid
};

// All empty where there is no file, or none that this program wrote.
struct voucher voucher_read(const char *directory);
// For data that carillon-copy has brought, and so has no file yet: the seqno that grastate.dat names, with its history. Else undefined.
int64_t voucher_read_copied(const char *directory, char history[UUID_TEXT_BYTES]);
// Forced to the disk. False: errno says why not.
bool voucher_write(const char *directory, const struct voucher *voucher);
// The same for a grastate.dat that names `history` and no seqno. NULL removes the file.
bool voucher_write_grastate(const char *directory, const char *history);

#endif
