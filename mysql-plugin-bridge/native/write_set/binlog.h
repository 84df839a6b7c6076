// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Events of the binary log, without checksums, as a server's caches and so the write sets have them. All readers check all lengths.
#ifndef CARILLON_BINLOG_H
#define CARILLON_BINLOG_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct text;

enum { EVENT_TYPE_OFFSET = 4, EVENT_LENGTH_OFFSET = 9, EVENT_HEADER = 19, ROWS_FLAGS_OFFSET = 25, ROWS_END_STATEMENT = 1 };
enum { EVENT_SERVER_ID_OFFSET = 5, EVENT_END_OFFSET = 13, EVENT_FLAGS_OFFSET = 17, EVENT_CHECKSUM_BYTES = 4 };
enum { GTID_NUMBER_OFFSET = 19, GTID_DOMAIN_OFFSET = 27, GTID_FLAGS_OFFSET = 31 }; // of MariaDB's event
enum { GTID_HAS_COMMIT_ID = 2, GTID_IS_TRANSACTIONAL = 4, GTID_ALLOWS_PARALLEL = 8, GTID_HAS_WAITED = 16 };
// Further flags of rows. With the last one the server itself has seen to the foreign keys, and has logged the rows of their cascades.
enum { ROWS_NO_FOREIGN_KEY_CHECKS = 2, ROWS_NO_UNIQUE_CHECKS = 4, ROWS_CASCADES_ARE_LOGGED = 16 };
enum { NAME_BYTES = 256, COLUMNS_MAX = 4096, TABLE_ID_BYTES = 6 };

enum binlog_type {
    BINLOG_QUERY = 2,
    BINLOG_STOP = 3,
    BINLOG_FORMAT = 15,
    BINLOG_XID = 16,
    BINLOG_LOAD_QUERY = 18,
    BINLOG_TABLE_MAP = 19,
    BINLOG_INSERT_V1 = 23, // these three are MariaDB's
    BINLOG_UPDATE_V1 = 24,
    BINLOG_DELETE_V1 = 25,
    BINLOG_IGNORABLE = 28,
    BINLOG_ROWS_QUERY = 29,
    BINLOG_INSERT = 30,
    BINLOG_UPDATE = 31,
    BINLOG_DELETE = 32,
    BINLOG_VIEW_CHANGE = 37, // of Group Replication
    BINLOG_XA_PREPARE = 38,
    BINLOG_PARTIAL_UPDATE = 39,
    BINLOG_COMPRESSED = 40,
    BINLOG_ANNOTATION = 160, // and these three
    BINLOG_MARIADB_GTID = 162,
    BINLOG_START_ENCRYPTION = 164,
    BINLOG_COMPRESSED_INSERT_V1 = 166, // with log_bin_compress; the table's id and the flags stay as they are
    BINLOG_COMPRESSED_DELETE_V1 = 168
};

// As MariaDB has it in memory.
struct mariadb_gtid {
    uint32_t domain;
    uint32_t server_id;
    uint64_t number;
};

struct bytes {
    const uint8_t *at;
    size_t length;
};

static inline enum binlog_type binlog_type(struct bytes event) { return event.at[EVENT_TYPE_OFFSET]; }
// Takes MariaDB's compressed rows for plain ones, for readers that do not look at the values.
static inline enum binlog_type binlog_plain_type(struct bytes event) {
    const enum binlog_type type = binlog_type(event);
    const bool is_compressed = type >= BINLOG_COMPRESSED_INSERT_V1 && type <= BINLOG_COMPRESSED_DELETE_V1;
    return is_compressed ? type - BINLOG_COMPRESSED_INSERT_V1 + BINLOG_INSERT_V1 : type;
}
static inline bool binlog_is_any_rows_v1(struct bytes event) {
    return binlog_plain_type(event) >= BINLOG_INSERT_V1 && binlog_plain_type(event) <= BINLOG_DELETE_V1;
}
static inline bool binlog_is_rows(struct bytes event) { return binlog_type(event) >= BINLOG_INSERT && binlog_type(event) <= BINLOG_DELETE; }
static inline bool binlog_is_rows_v1(struct bytes event) {
    return binlog_type(event) >= BINLOG_INSERT_V1 && binlog_type(event) <= BINLOG_DELETE_V1;
}

// Whether it stands between a MariaDB's rows, and changes nothing.
bool binlog_is_remark(struct bytes event);
// Adds an event of rows as version 2. False: it is cut off.
bool binlog_add_rows(struct text *to, struct bytes event);
// Takes the first event from `rest`. False: that has no whole one.
bool binlog_next(struct bytes *rest, struct bytes *event);
// Whether a write set of MariaDB brings its own GTID, as one does that its origin has got as a replica.
bool binlog_has_mariadb_gtid(struct bytes events);
// The header of an event with `body` more bytes.
void binlog_add_header(struct text *to, enum binlog_type type, size_t body);
// The event that tells a server how to read the others.
void binlog_add_format(struct text *to);

// ---- rows
enum column_kind { COLUMN_PLAIN, COLUMN_REAL, COLUMN_STRING, COLUMN_PADDED_STRING };

struct column {
    enum column_kind kind;
    uint8_t length_bytes; // before a value; 0: all have `length`
    uint32_t length;      // of a padded string: with its padding, which events leave out
};

struct table_map {
    uint64_t id;
    char database[NAME_BYTES];
    char name[NAME_BYTES];
    size_t column_count;
    const uint8_t *types;
    struct bytes metadata;
};

struct rows {
    uint64_t table_id;
    size_t column_count;
    const uint8_t *present[2]; // a bit for each column; the second is of an update's new rows
    struct bytes images;
};

enum value_state { VALUE_ABSENT, VALUE_NULL, VALUE_GIVEN };

struct value {
    enum value_state state;
    struct bytes bytes;
};

bool binlog_read_table_map(struct bytes event, struct table_map *map);
// False: a type is unknown.
bool binlog_read_columns(const struct table_map *map, struct column *columns);
bool binlog_read_rows(struct bytes event, struct rows *rows);
// Takes the next row from `rows`, with a value for each column. `side` is 1 for an update's new row.
bool binlog_read_row(struct rows *rows, int side, const struct column *columns, struct value *values);

// ---- statements
enum { SETTING_ABSENT = -1 };

struct query {
    uint32_t seconds;
    uint32_t microseconds;
    uint32_t options;
    uint64_t sql_mode;
    uint32_t auto_increment_increment;
    uint32_t auto_increment_offset;
    uint32_t client_charset;
    uint32_t connection_collation;
    uint32_t server_collation;
    uint32_t database_collation; // 0: the database's own
    uint32_t utf8mb4_collation;  // 0: not said
    uint32_t locale;
    int explicit_timestamps;
    int requires_primary_key;
    int encrypts_tables;
    char time_zone[NAME_BYTES];
    char user[NAME_BYTES];
    char host[NAME_BYTES];
    char database[NAME_BYTES];
    struct bytes text;
};

bool binlog_read_query(struct bytes event, struct query *query);

#endif
