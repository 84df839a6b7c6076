// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "source_gtid.h"

#include <string.h>

// The event is no annotation on purpose. An applier of an earlier release would pass over that, and commit the rows without their GTID.
static const char MAGIC[] = "gtid";

// It goes into a statement as it is.
static bool copy_gtid(const char *text, size_t length, char gtid[GTID_BYTES]) {
    if (length >= GTID_BYTES) {
        return false;
    }
    memcpy(gtid, text, length);
    gtid[length] = 0;
    return strspn(gtid, "0123456789abcdefghijklmnopqrstuvwxyz_-:") == length && strchr(gtid, ':');
}

bool source_gtid_of_session(THD *thread, char gtid[GTID_BYTES]) {
    const char *text = server_computed_text(thread, VARIABLE_GTID_NEXT);
    return text && copy_gtid(text, strlen(text), gtid);
}

void source_gtid_add_event(const char *gtid, struct text *event) {
    binlog_add_header(event, BINLOG_IGNORABLE, sizeof MAGIC + strlen(gtid));
    text_add(event, MAGIC, sizeof MAGIC);
    text_add(event, gtid, strlen(gtid));
}

bool source_gtid_take_event(struct bytes *events, char gtid[GTID_BYTES]) {
    const size_t head = EVENT_HEADER + sizeof MAGIC;
    struct bytes rest = *events;
    struct bytes event;
    const bool has = binlog_next(&rest, &event) && binlog_type(event) == BINLOG_IGNORABLE && event.length > head &&
                     memcmp(event.at + EVENT_HEADER, MAGIC, sizeof MAGIC) == 0 &&
                     copy_gtid((const char *)event.at + head, event.length - head, gtid);
    if (has) {
        *events = rest;
    }
    return has;
}
