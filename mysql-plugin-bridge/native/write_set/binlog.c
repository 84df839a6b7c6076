// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "binlog.h"

#include "base/text.h"

#include <string.h>

enum { EVENT_MAY_BE_IGNORED = 0x80, DATABASES_NOT_LISTED = 254 };

enum column_type {
    TYPE_TINY = 1,
    TYPE_SHORT = 2,
    TYPE_LONG = 3,
    TYPE_FLOAT = 4,
    TYPE_DOUBLE = 5,
    TYPE_OLD_TIMESTAMP = 7,
    TYPE_LONGLONG = 8,
    TYPE_INT24 = 9,
    TYPE_DATE = 10,
    TYPE_OLD_TIME = 11,
    TYPE_OLD_DATETIME = 12,
    TYPE_YEAR = 13,
    TYPE_VARCHAR = 15,
    TYPE_BIT = 16,
    TYPE_TIMESTAMP = 17,
    TYPE_DATETIME = 18,
    TYPE_TIME = 19,
    TYPE_COMPRESSED_BLOB = 140,
    TYPE_COMPRESSED_VARCHAR = 141,
    TYPE_VECTOR = 242,
    TYPE_JSON = 245,
    TYPE_DECIMAL = 246,
    TYPE_ENUM = 247,
    TYPE_SET = 248,
    TYPE_BLOB = 252,
    TYPE_CHAR = 254,
    TYPE_GEOMETRY = 255
};

enum setting {
    SETTING_OPTIONS = 0,
    SETTING_SQL_MODE = 1,
    SETTING_AUTO_INCREMENT = 3,
    SETTING_CHARSETS = 4,
    SETTING_TIME_ZONE = 5,
    SETTING_CATALOG = 6,
    SETTING_LOCALE = 7,
    SETTING_DATABASE_COLLATION = 8,
    SETTING_UPDATED_TABLES = 9,
    SETTING_INVOKER = 11,
    SETTING_DATABASES = 12,
    SETTING_MICROSECONDS = 13,
    SETTING_EXPLICIT_TIMESTAMPS = 16,
    SETTING_XID = 17,
    SETTING_UTF8MB4_COLLATION = 18,
    SETTING_REQUIRES_PRIMARY_KEY = 19,
    SETTING_ENCRYPTS_TABLES = 20
};

// After a read beyond the end all others give nothing.
struct reader {
    struct bytes rest;
    bool failed;
};

static struct bytes take(struct reader *in, uint64_t length) {
    in->failed |= length > in->rest.length;
    const struct bytes taken = {in->rest.at, in->failed ? 0 : length};
    in->rest.at += taken.length;
    in->rest.length -= taken.length;
    return taken;
}

static uint64_t take_number(struct reader *in, size_t length) {
    const struct bytes bytes = take(in, length);
    uint64_t number = 0;
    for (size_t i = bytes.length; i > 0; i--) {
        number = number << 8 | bytes.at[i - 1];
    }
    return number;
}

static uint64_t take_packed(struct reader *in) {
    const uint64_t first = take_number(in, 1);
    return first < 252 ? first : take_number(in, first == 252 ? 2 : first == 253 ? 3 : 8);
}

static void take_name(struct reader *in, uint8_t length, char name[NAME_BYTES]) {
    const struct bytes bytes = take(in, length);
    memcpy(name, bytes.at, bytes.length);
    name[bytes.length] = 0;
}

static void take_counted_name(struct reader *in, char name[NAME_BYTES]) { take_name(in, (uint8_t)take_number(in, 1), name); }

static struct reader body_of(struct bytes event) {
    struct reader in = {event, false};
    take(&in, EVENT_HEADER);
    return in;
}

bool binlog_next(struct bytes *rest, struct bytes *event) {
    if (rest->length < EVENT_HEADER) {
        return false;
    }
    uint32_t length;
    memcpy(&length, rest->at + EVENT_LENGTH_OFFSET, sizeof length);
    if (length < EVENT_HEADER || length > rest->length) {
        return false;
    }
    *event = (struct bytes){rest->at, length};
    rest->at += length;
    rest->length -= length;
    return true;
}

void binlog_add_header(struct text *to, enum binlog_type type, size_t body) {
    uint8_t header[EVENT_HEADER] = {[EVENT_TYPE_OFFSET] = type, [EVENT_HEADER - 2] = type == BINLOG_IGNORABLE ? EVENT_MAY_BE_IGNORED : 0};
    const uint32_t length = (uint32_t)(EVENT_HEADER + body);
    memcpy(header + EVENT_LENGTH_OFFSET, &length, sizeof length);
    text_add(to, header, sizeof header);
}

void binlog_add_format(struct text *to) {
    // The fixed part of each type of event, from type 1 on. No checksum follows the others; this one has room for it all the same.
    static const struct __attribute__((packed)) {
        uint16_t format;
        char version[50];
        uint32_t created;
        uint8_t header;
        uint8_t fixed[41];
        uint8_t checksum[5];
    } body = {4, "8.0.27", 0, EVENT_HEADER, {[BINLOG_QUERY - 1] = 13, [BINLOG_FORMAT - 1] = 98, [BINLOG_TABLE_MAP - 1] = 8,
              [BINLOG_INSERT - 1] = 10, [BINLOG_UPDATE - 1] = 10, [BINLOG_DELETE - 1] = 10}, {0}};
    binlog_add_header(to, BINLOG_FORMAT, sizeof body);
    text_add(to, &body, sizeof body);
}

bool binlog_read_table_map(struct bytes event, struct table_map *map) {
    struct reader in = body_of(event);
    map->id = take_number(&in, TABLE_ID_BYTES);
    take(&in, 2);
    take_counted_name(&in, map->database);
    take(&in, 1);
    take_counted_name(&in, map->name);
    take(&in, 1);
    map->column_count = take_packed(&in);
    map->types = take(&in, map->column_count).at;
    map->metadata = take(&in, take_packed(&in));
    return !in.failed && map->column_count > 0 && map->column_count <= COLUMNS_MAX;
}

// Nine decimal digits take four bytes.
static uint32_t digits_length(uint32_t digits) { return digits / 9 * 4 + (digits % 9 + 1) / 2; }

static struct column fixed(uint64_t length) { return (struct column){COLUMN_PLAIN, 0, (uint32_t)length}; }

// The real type of such a column is in its first byte, which also lends two bits to the length.
static struct column read_char(struct reader *metadata) {
    const uint64_t real = take_number(metadata, 1);
    const uint64_t length = take_number(metadata, 1) | (~real & 0x30) << 4;
    if (real == TYPE_ENUM || real == TYPE_SET) {
        return fixed(length);
    }
    return (struct column){COLUMN_PADDED_STRING, length > UINT8_MAX ? 2 : 1, (uint32_t)length};
}

static struct column read_column(enum column_type type, struct reader *metadata) {
    switch (type) {
    case TYPE_TINY:
    case TYPE_YEAR: return fixed(1);
    case TYPE_SHORT: return fixed(2);
    case TYPE_INT24:
    case TYPE_OLD_TIME:
    case TYPE_DATE: return fixed(3);
    case TYPE_OLD_TIMESTAMP:
    case TYPE_LONG: return fixed(4);
    case TYPE_OLD_DATETIME:
    case TYPE_LONGLONG: return fixed(8);
    case TYPE_FLOAT:
    case TYPE_DOUBLE:
        take(metadata, 1);
        return (struct column){COLUMN_REAL, 0, type == TYPE_FLOAT ? 4 : 8};
    case TYPE_TIME: return fixed(3 + (take_number(metadata, 1) + 1) / 2);
    case TYPE_TIMESTAMP: return fixed(4 + (take_number(metadata, 1) + 1) / 2);
    case TYPE_DATETIME: return fixed(5 + (take_number(metadata, 1) + 1) / 2);
    case TYPE_BIT: {
        const uint64_t bits = take_number(metadata, 1);
        return fixed(take_number(metadata, 1) + (bits > 0));
    }
    case TYPE_DECIMAL: {
        const uint32_t precision = (uint32_t)take_number(metadata, 1);
        const uint32_t scale = (uint32_t)take_number(metadata, 1);
        metadata->failed |= scale > precision;
        return fixed(digits_length(precision - scale) + digits_length(scale));
    }
    case TYPE_COMPRESSED_VARCHAR:
    case TYPE_VARCHAR: return (struct column){COLUMN_STRING, take_number(metadata, 2) > UINT8_MAX ? 2 : 1, 0};
    case TYPE_CHAR: return read_char(metadata);
    case TYPE_VECTOR:
    case TYPE_JSON:
    case TYPE_COMPRESSED_BLOB:
    case TYPE_BLOB:
    case TYPE_GEOMETRY: {
        const uint64_t length_bytes = take_number(metadata, 1);
        metadata->failed |= length_bytes < 1 || length_bytes > 4;
        return (struct column){COLUMN_STRING, (uint8_t)length_bytes, 0};
    }
    default:
        metadata->failed = true;
        return fixed(0);
    }
}

bool binlog_read_columns(const struct table_map *map, struct column *columns) {
    struct reader metadata = {map->metadata, false};
    for (size_t i = 0; i < map->column_count; i++) {
        columns[i] = read_column(map->types[i], &metadata);
    }
    return !metadata.failed;
}

bool binlog_read_rows(struct bytes event, struct rows *rows) {
    struct reader in = body_of(event);
    rows->table_id = take_number(&in, TABLE_ID_BYTES);
    take(&in, 2);
    if (!binlog_is_any_rows_v1(event)) {
        take(&in, take_number(&in, 2) - 2); // the length counts itself
    }
    rows->column_count = take_packed(&in);
    in.failed |= rows->column_count > COLUMNS_MAX;
    rows->present[0] = rows->present[1] = take(&in, (rows->column_count + 7) / 8).at;
    if (!in.failed && (binlog_type(event) == BINLOG_UPDATE || binlog_plain_type(event) == BINLOG_UPDATE_V1)) {
        rows->present[1] = take(&in, (rows->column_count + 7) / 8).at;
    }
    rows->images = in.rest;
    return !in.failed;
}

bool binlog_add_rows(struct text *to, struct bytes event) {
    enum { HEAD = ROWS_FLAGS_OFFSET + 2, FLAGS_OF_BOTH = 0x0F };
    static const uint8_t no_extra_data[] = {2, 0};
    if (event.length < HEAD || event.length > UINT32_MAX - sizeof no_extra_data) {
        return false;
    }
    uint8_t head[HEAD];
    memcpy(head, event.at, sizeof head);
    const size_t added = binlog_is_rows_v1(event) ? sizeof no_extra_data : 0;
    if (added) {
        const uint32_t length = (uint32_t)(event.length + added);
        memcpy(head + EVENT_LENGTH_OFFSET, &length, sizeof length);
        head[EVENT_TYPE_OFFSET] += BINLOG_INSERT - BINLOG_INSERT_V1;
        head[ROWS_FLAGS_OFFSET] &= FLAGS_OF_BOTH;
        head[ROWS_FLAGS_OFFSET + 1] = 0;
    }
    text_add(to, head, sizeof head);
    text_add(to, no_extra_data, added);
    text_add(to, event.at + sizeof head, event.length - sizeof head);
    return true;
}

static bool bit(const uint8_t *bits, size_t number) { return bits[number / 8] >> number % 8 & 1; }

bool binlog_read_row(struct rows *rows, int side, const struct column *columns, struct value *values) {
    const uint8_t *present = rows->present[side];
    size_t count = 0;
    for (size_t i = 0; i < rows->column_count; i++) {
        count += bit(present, i);
    }
    struct reader in = {rows->images, false};
    const uint8_t *nulls = take(&in, (count + 7) / 8).at;
    for (size_t i = 0, next = 0; i < rows->column_count && !in.failed; i++) {
        values[i] = (struct value){.state = !bit(present, i) ? VALUE_ABSENT : bit(nulls, next++) ? VALUE_NULL : VALUE_GIVEN};
        if (values[i].state == VALUE_GIVEN) {
            values[i].bytes = take(&in, columns[i].length_bytes ? take_number(&in, columns[i].length_bytes) : columns[i].length);
        }
    }
    rows->images = in.rest;
    return !in.failed && count > 0;
}

static void skip_databases(struct reader *in) {
    uint64_t count = take_number(in, 1);
    while (count > 0 && count != DATABASES_NOT_LISTED && !in->failed) {
        count -= take_number(in, 1) == 0;
    }
}

// False: this one is unknown, and so is its length. Servers write new ones last.
static bool read_setting(struct reader *in, struct query *query) {
    char catalog[NAME_BYTES];
    switch ((enum setting)take_number(in, 1)) {
    case SETTING_OPTIONS: query->options = (uint32_t)take_number(in, 4); break;
    case SETTING_SQL_MODE: query->sql_mode = take_number(in, 8); break;
    case SETTING_AUTO_INCREMENT:
        query->auto_increment_increment = (uint32_t)take_number(in, 2);
        query->auto_increment_offset = (uint32_t)take_number(in, 2);
        break;
    case SETTING_CHARSETS:
        query->client_charset = (uint32_t)take_number(in, 2);
        query->connection_collation = (uint32_t)take_number(in, 2);
        query->server_collation = (uint32_t)take_number(in, 2);
        break;
    case SETTING_TIME_ZONE: take_counted_name(in, query->time_zone); break;
    case SETTING_CATALOG: take_counted_name(in, catalog); break;
    case SETTING_LOCALE: query->locale = (uint32_t)take_number(in, 2); break;
    case SETTING_DATABASE_COLLATION: query->database_collation = (uint32_t)take_number(in, 2); break;
    case SETTING_UPDATED_TABLES:
    case SETTING_XID: take(in, 8); break;
    case SETTING_INVOKER:
        take_counted_name(in, query->user);
        take_counted_name(in, query->host);
        break;
    case SETTING_DATABASES: skip_databases(in); break;
    case SETTING_MICROSECONDS: query->microseconds = (uint32_t)take_number(in, 3); break;
    case SETTING_EXPLICIT_TIMESTAMPS: query->explicit_timestamps = (int)take_number(in, 1); break;
    case SETTING_UTF8MB4_COLLATION: query->utf8mb4_collation = (uint32_t)take_number(in, 2); break;
    case SETTING_REQUIRES_PRIMARY_KEY: query->requires_primary_key = (int)take_number(in, 1); break;
    case SETTING_ENCRYPTS_TABLES: query->encrypts_tables = (int)take_number(in, 1); break;
    default: return false;
    }
    return !in->failed;
}

bool binlog_read_query(struct bytes event, struct query *query) {
    *query = (struct query){.auto_increment_increment = 1, .auto_increment_offset = 1, .explicit_timestamps = SETTING_ABSENT,
                            .requires_primary_key = SETTING_ABSENT, .encrypts_tables = SETTING_ABSENT};
    struct reader in = {event, false};
    query->seconds = (uint32_t)take_number(&in, 4);
    in = body_of(event);
    take(&in, 8); // the thread, and how long it took
    const uint8_t database_length = (uint8_t)take_number(&in, 1);
    take(&in, 2); // its error
    struct reader settings = {take(&in, take_number(&in, 2)), false};
    for (bool known = true; known && settings.rest.length > 0;) {
        known = read_setting(&settings, query);
    }
    take_name(&in, database_length, query->database);
    take(&in, 1);
    query->text = in.rest;
    return !in.failed && !settings.failed;
}

bool binlog_has_mariadb_gtid(struct bytes events) {
    for (struct bytes event; binlog_next(&events, &event);) {
        if (binlog_type(event) == BINLOG_MARIADB_GTID) {
            return true;
        }
    }
    return false;
}

bool binlog_is_remark(struct bytes event) {
    static const char savepoint[] = "SAVEPOINT ";
    struct query query;
    if (binlog_type(event) == BINLOG_QUERY) {
        return binlog_read_query(event, &query) && query.text.length >= sizeof savepoint &&
               memcmp(query.text.at, savepoint, sizeof savepoint - 1) == 0;
    }
    return binlog_type(event) == BINLOG_ANNOTATION || binlog_type(event) == BINLOG_MARIADB_GTID;
}
