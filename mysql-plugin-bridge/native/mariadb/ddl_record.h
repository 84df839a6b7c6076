// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The file carillon.ddl in the data directory: a DDL statement that the server's position includes before its data does.
// docs/internals/formats.md has the layout.
#ifndef CARILLON_DDL_RECORD_H
#define CARILLON_DDL_RECORD_H

#include "base/wsrep_abi.h"
#include "write_set/binlog.h"

#define DDL_RECORD_FILE "carillon.ddl"

struct ddl_record {
    wsrep_gtid_t position;
    uint32_t flags;
    uint64_t tables_hash; // from before the statement
    struct bytes names;
    struct bytes data;
    uint8_t *memory; // from malloc, if the record was read; names and data point into it
};

enum ddl_record_state { DDL_RECORD_NONE, DDL_RECORD_READ, DDL_RECORD_UNREADABLE };

// Both return when the disk has the change. False: errno says why it has not.
bool ddl_record_write(const char *data_dir, const struct ddl_record *record);
bool ddl_record_remove(const char *data_dir);
enum ddl_record_state ddl_record_read(const char *data_dir, struct ddl_record *record);

#endif
