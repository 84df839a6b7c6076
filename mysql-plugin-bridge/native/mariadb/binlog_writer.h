// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Has one commit of the server write several transactions to the binary log (docs/internals/binary-log.md, "Batches").
#ifndef CARILLON_BINLOG_WRITER_H
#define CARILLON_BINLOG_WRITER_H

#include "base/text.h"

#include <stdint.h>

// The beginning of the server's LOG_INFO.
struct binlog_place {
    char file[512];
    uint64_t places_in_index[2];
    uint64_t offset;
    uint64_t rest[8];
};

struct logged_commit {
    struct text image; // see log_image.h
    uint32_t transactions;
    bool replaces; // false: the server logs its own events, and the image only says what they should be

    // The writer sets the rest.
    struct logged_commit *next;
    void *session;
    bool has_cluster_gtids;
    uint32_t domain;
    bool is_written;
    struct binlog_place place;
    size_t checksum_bytes;
};

// Before the server has appliers.
void binlog_writer_init(void);
bool binlog_writer_is_possible(void);
// The calling applier has the turn, and is about to commit. It must call binlog_writer_forget when the server has returned.
void binlog_writer_expect(struct logged_commit *commit);
void binlog_writer_forget(struct logged_commit *commit);
// Whether the log's file has the image, which is of one transaction. `events` gets what it has.
bool binlog_writer_confirm(const struct logged_commit *commit, struct text *events);

#endif
