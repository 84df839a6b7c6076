// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "statement_texts.h"

#include "base/frames.h"
#include "binlog.h"

enum { UTF8_CONTINUATION_MAX = 3 };

static size_t kept_length(struct bytes event) {
    size_t kept = EVENT_HEADER + STATEMENT_TEXT_MAX;
    if (binlog_type(event) != BINLOG_ANNOTATION || event.length <= kept) {
        return event.length;
    }
    for (int left = UTF8_CONTINUATION_MAX; left > 0 && (event.at[kept] & 0xC0) == 0x80; left--) {
        kept--;
    }
    return kept;
}

static uint8_t *move(uint8_t *to, const uint8_t *from, size_t length) {
    if (to != from) {
        memmove(to, from, length);
    }
    return to + length;
}

size_t statement_texts_cut(uint8_t *events, size_t length) {
    if (length == 0) {
        return 0;
    }
    struct bytes rest = {events, length};
    uint8_t *end = events;
    for (struct bytes event; binlog_next(&rest, &event);) {
        const size_t kept = kept_length(event);
        uint8_t *moved = end;
        end = move(moved, event.at, kept);
        if (kept < event.length) {
            put_u32(moved + EVENT_LENGTH_OFFSET, (uint32_t)kept);
        }
    }
    return (size_t)(move(end, rest.at, rest.length) - events);
}
