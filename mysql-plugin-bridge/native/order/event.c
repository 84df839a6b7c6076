// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "event.h"

#include <stdlib.h>
#include <string.h>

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

struct event *event_new_write_set(struct bytes names, size_t inline_data) {
    struct event *event = event_new(EVENT_WRITE_SET, inline_data + names.length);
    if (event && names.length) {
        event->names = (struct bytes){memcpy(event->data + inline_data, names.at, names.length), names.length};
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

bool event_is_annotated(const struct event *event) {
    struct bytes rest = {event->data, event->data ? event->data_length : 0};
    for (struct bytes one; binlog_next(&rest, &one);) {
        if (binlog_type(one) == BINLOG_ANNOTATION) {
            return true;
        }
    }
    return false;
}
