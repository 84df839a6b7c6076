// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "query_event.h"

#include "base/symbols.h"
#include "sql/statement.h"

#include <string.h>

enum { CHECKSUM_BYTES = 4, CHECKSUM_CRC32 = 1, SETTINGS_LENGTH_OFFSET = EVENT_HEADER + 11, SETTINGS_OFFSET = EVENT_HEADER + 13 };

bool query_event_read(struct bytes events, struct query_event *found) {
    *found = (struct query_event){.events = events};
    for (struct bytes event; binlog_next(&events, &event);) {
        if (binlog_type(event) == BINLOG_FORMAT) {
            found->checksum_bytes = event.at[event.length - CHECKSUM_BYTES - 1] == CHECKSUM_CRC32 ? CHECKSUM_BYTES : 0;
        } else if (binlog_type(event) == BINLOG_QUERY) {
            if (!binlog_read_query(event, &found->query) || found->query.text.length < found->checksum_bytes) {
                return false;
            }
            found->event = event;
            found->query.text.length -= found->checksum_bytes;
            found->count++;
        }
    }
    if (found->count == 0) {
        return false;
    }
    const struct query *query = &found->query;
    found->whole = (struct statement){(const char *)query->text.at, query->text.length, query->sql_mode, VERSION_OF_MARIADB};
    found->body = statement_without_settings(found->whole);
    return true;
}

static void add_between(struct text *to, const uint8_t *from, const uint8_t *end) { text_add(to, from, (size_t)(end - from)); }

static void add_and_free(struct text *to, struct text *part) {
    if (part->length > 0) {
        text_add(to, part->at, part->length);
    }
    to->failed |= part->failed;
    text_free(part);
}

bool query_event_rewrite(const struct query_event *found, struct query_changes *changes, struct text *to) {
    const uint8_t *event = found->event.at;
    uint16_t settings_length;
    memcpy(&settings_length, event + SETTINGS_LENGTH_OFFSET, sizeof settings_length);
    const uint8_t *settings_end = event + SETTINGS_OFFSET + settings_length;
    settings_length = (uint16_t)(settings_length + changes->first_settings.length + changes->last_settings.length);

    const size_t start = to->length + (size_t)(event - found->events.at);
    add_between(to, found->events.at, event + SETTINGS_OFFSET);
    add_and_free(to, &changes->first_settings);
    add_between(to, event + SETTINGS_OFFSET, settings_end);
    add_and_free(to, &changes->last_settings);
    add_between(to, settings_end, found->query.text.at);
    add_and_free(to, &changes->text);

    uint32_t (*checksum_of)(uint32_t before, const void *bytes, size_t length);
    if (to->failed || !symbol_bind(&checksum_of, SYMBOL_MY_CHECKSUM)) {
        return false;
    }
    const uint32_t length = (uint32_t)(to->length - start + found->checksum_bytes);
    memcpy(to->at + start + EVENT_LENGTH_OFFSET, &length, sizeof length);
    memcpy(to->at + start + SETTINGS_LENGTH_OFFSET, &settings_length, sizeof settings_length);
    const uint32_t checksum = checksum_of(0, to->at + start, to->length - start);
    text_add(to, &checksum, found->checksum_bytes);
    add_between(to, event + found->event.length, found->events.at + found->events.length);
    return !to->failed;
}
