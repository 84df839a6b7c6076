// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "log_image.h"

#include "base/frames.h"
#include "base/text.h"

enum { GTID_EVENT_BYTES = EVENT_HEADER + 19, EVENT_NEEDS_NO_DATABASE = 8 };

static void add_own_event(struct text *image, uint8_t *event, uint32_t length, uint32_t seconds) {
    put_u32(event, seconds);
    put_u32(event + EVENT_LENGTH_OFFSET, length);
    text_add(image, event, length);
}

void log_image_add(struct text *image, struct bytes events, int64_t seqno) {
    uint32_t seconds = 0; // an applier commits with the time of the last statement
    for (struct bytes rest = events, event; binlog_next(&rest, &event);) {
        seconds = get_u32(event.at);
    }
    uint8_t gtid[GTID_EVENT_BYTES] = {[EVENT_TYPE_OFFSET] = BINLOG_MARIADB_GTID, [EVENT_FLAGS_OFFSET] = EVENT_NEEDS_NO_DATABASE,
                                      [GTID_FLAGS_OFFSET] = GTID_IS_TRANSACTIONAL | GTID_ALLOWS_PARALLEL};
    uint8_t xid[XID_EVENT_BYTES] = {[EVENT_TYPE_OFFSET] = BINLOG_XID};
    put_u64(xid + EVENT_HEADER, (uint64_t)seqno);
    add_own_event(image, gtid, sizeof gtid, seconds);
    text_add(image, events.at, events.length);
    add_own_event(image, xid, sizeof xid, seconds);
}

void log_image_number(struct text *image, struct mariadb_gtid first, uint64_t offset) {
    uint64_t number = first.number;
    for (struct bytes rest = {(uint8_t *)image->at, image->length}, event; binlog_next(&rest, &event);) {
        uint8_t *at = (uint8_t *)event.at;
        offset += event.length;
        put_u32(at + EVENT_END_OFFSET, (uint32_t)offset);
        if (binlog_type(event) == BINLOG_MARIADB_GTID || binlog_type(event) == BINLOG_XID) {
            put_u32(at + EVENT_SERVER_ID_OFFSET, first.server_id);
        }
        if (binlog_type(event) == BINLOG_MARIADB_GTID) {
            put_u64(at + GTID_NUMBER_OFFSET, number++);
            put_u32(at + GTID_DOMAIN_OFFSET, first.domain);
        }
    }
}

static bool are_equal(struct bytes one, struct bytes other, size_t from, size_t to) {
    return memcmp(one.at + from, other.at + from, to - from) == 0;
}

static bool is_same_event(struct bytes expected, struct bytes found) {
    if (found.length < expected.length || !are_equal(expected, found, 0, EVENT_LENGTH_OFFSET) ||
        !are_equal(expected, found, EVENT_FLAGS_OFFSET, EVENT_HEADER)) {
        return false;
    }
    if (binlog_type(expected) == BINLOG_MARIADB_GTID) {
        return are_equal(expected, found, EVENT_HEADER, GTID_FLAGS_OFFSET) &&
               (found.at[GTID_FLAGS_OFFSET] & ~(GTID_HAS_COMMIT_ID | GTID_HAS_WAITED)) == expected.at[GTID_FLAGS_OFFSET];
    }
    if (expected.length != found.length) {
        return false;
    }
    if (binlog_is_rows_v1(expected)) { // an applier logs that it has left the unique checks to the origin
        return (found.at[ROWS_FLAGS_OFFSET] & ~ROWS_NO_UNIQUE_CHECKS) == expected.at[ROWS_FLAGS_OFFSET] &&
               are_equal(expected, found, ROWS_FLAGS_OFFSET + 1, found.length);
    }
    return are_equal(expected, found, binlog_type(expected) == BINLOG_TABLE_MAP ? ROWS_FLAGS_OFFSET : EVENT_HEADER, found.length);
}

// From 11.4 on only the events that frame a transaction must say where they end.
static bool ends_at(struct bytes event, uint64_t offset) {
    const uint32_t end = get_u32(event.at + EVENT_END_OFFSET);
    return end == (uint32_t)offset || (end == 0 && binlog_type(event) != BINLOG_MARIADB_GTID && binlog_type(event) != BINLOG_XID);
}

bool log_image_read(struct bytes file, uint64_t offset, size_t checksum_bytes, struct text *image) {
    for (struct bytes event; binlog_next(&file, &event) && event.length >= EVENT_HEADER + checksum_bytes;) {
        offset += event.length;
        event.length -= checksum_bytes;
        text_add(image, event.at, event.length);
        if (image->failed || !ends_at(event, offset)) {
            return false;
        }
        put_u32((uint8_t *)image->at + image->length - event.length + EVENT_LENGTH_OFFSET, (uint32_t)event.length);
        if (binlog_type(event) == BINLOG_XID) {
            return true;
        }
    }
    return false;
}

// Compares with the first event that is no table map, and takes all up to that. A table map may be any of those before it, since an
// applier logs them in another order, and those of foreign keys twice.
static bool is_next(struct bytes expected, struct bytes *logged) {
    struct bytes rest = *logged;
    for (struct bytes found; binlog_next(&rest, &found);) {
        if (binlog_type(found) != BINLOG_TABLE_MAP) {
            *logged = rest;
            return is_same_event(expected, found);
        }
        if (is_same_event(expected, found)) {
            return true;
        }
    }
    return false;
}

bool log_image_matches(struct bytes image, struct bytes logged) {
    for (struct bytes expected; binlog_next(&image, &expected);) {
        if (!is_next(expected, &logged)) {
            return false;
        }
    }
    return true;
}
