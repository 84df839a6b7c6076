// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "event.h"

#include "base/frames.h"

#include <stdlib.h>

enum { BINLOG_TYPE_OFFSET = 4, BINLOG_LENGTH_OFFSET = 9, BINLOG_HEADER = 19, BINLOG_ANNOTATE_ROWS = 160 };

struct event *event_new(enum event_type type, size_t inline_data) {
    struct event *event = malloc(sizeof *event + inline_data);
    if (event) {
        memset(event, 0, sizeof *event);
        event->type = type;
        event->data = (uint8_t *)(event + 1);
        event->seqno = WSREP_SEQNO_UNDEFINED;
    }
    return event;
}

void event_take(struct event *event, struct spill *spill) {
    event->spill = *spill;
    *spill = (struct spill){0};
    event->data = event->spill.at;
    event->data_length = event->spill.length;
}

void event_free(struct event *event) {
    spill_free(&event->spill);
    free(event->view);
    free(event->text);
    free(event);
}

// Events of the binary log one after the other: type and length are at fixed places of their headers.
bool event_is_annotated(const struct event *event) {
    for (uint64_t at = 0; event->data && at + BINLOG_HEADER <= event->data_length;) {
        if (event->data[at + BINLOG_TYPE_OFFSET] == BINLOG_ANNOTATE_ROWS) {
            return true;
        }
        const uint32_t length = get_u32(event->data + at + BINLOG_LENGTH_OFFSET);
        if (length < BINLOG_HEADER) {
            return false;
        }
        at += length;
    }
    return false;
}
