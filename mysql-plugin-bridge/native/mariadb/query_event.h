// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The statement in the events of an isolated write set, which is their last Query event.
#ifndef CARILLON_QUERY_EVENT_H
#define CARILLON_QUERY_EVENT_H

#include "base/lexer.h"
#include "write_set/binlog.h"

struct query_event {
    struct bytes events; // all of them; what follows points into these
    struct bytes event;
    size_t checksum_bytes;
    int count; // of statements
    struct query query;
    struct statement whole;
    struct statement body; // without SET STATEMENT ... FOR
};

// What query_event_rewrite puts into the event.
struct query_changes {
    struct text first_settings; // fields of the event
    struct text last_settings;  // for fields that binlog_read_query does not know, since it stops there
    struct text text;
};

// False: the events have no statement.
bool query_event_read(struct bytes events, struct query_event *found);
// Adds all events, with a changed statement, and frees `changes`. False: memory has run out, or the server cannot make a checksum.
bool query_event_rewrite(const struct query_event *found, struct query_changes *changes, struct text *to);

#endif
