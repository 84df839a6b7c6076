// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Stands between MariaDB and the one row of each sequence (docs/internals/sequences.md).
#ifndef CARILLON_SEQUENCE_TABLE_H
#define CARILLON_SEQUENCE_TABLE_H

#include <stdbool.h>
#include <stdint.h>

struct text;

// The columns. The end is next_not_cached_value: the first value that no cache has.
enum { SEQUENCE_END, SEQUENCE_MINIMUM, SEQUENCE_MAXIMUM, SEQUENCE_INCREMENT = 4, SEQUENCE_ROUND = 7, SEQUENCE_COLUMNS };
// The server takes this result of a write for a failure, and gives the client an error only if its statement was killed.
enum { SEQUENCE_NOT_WRITTEN = 188 };

// A sequence of InnoDB that is not temporary. It is valid while its statement has the table open.
struct sequence {
    struct sequence_handler *handler;
    const char *database;
    const char *name;
};

struct sequence_row {
    struct sequence sequence;
    uint8_t types[SEQUENCE_COLUMNS];
    int64_t values[SEQUENCE_COLUMNS];
};

struct sequence_hooks {
    // Runs in place of the server's write of the row, and returns 0 or an error.
    int (*write)(const struct sequence *sequence, const uint8_t *record);
    // Runs before a statement or a write set gets the table for writing.
    void (*lock)(const struct sequence *sequence);
    // Whether the thread's session must keep sequences out of its own write sets and binary log.
    bool (*is_unlogged)(void);
    // Runs before the server creates or locks any sequence, also a temporary one.
    void (*touch)(void);
};

// False: the server lacks a symbol or has failed a probe.
bool sequence_table_install(const struct sequence_hooks *hooks);
// The sequence of a call of NEXTVAL or SETVAL that the server has evaluated. False: it is temporary, or of another engine.
bool sequence_of_call(const void *call, struct sequence *sequence);
int64_t sequence_end(const struct sequence *sequence);
void sequence_drop_cache(const struct sequence *sequence);
// Has the server write the row as it is.
void sequence_rewrite(const struct sequence *sequence);

// The following are for the hook `write`, during which no other thread uses the sequence.
int sequence_write(const struct sequence *sequence, const uint8_t *record);
// The same with an earlier end.
int sequence_write_until(const struct sequence *sequence, const uint8_t *record, int64_t end);
// The values from `first` to the end become this server's cache.
void sequence_cache_from(const struct sequence *sequence, int64_t first);
// False: the table's definition cannot be read.
bool sequence_read_row(const struct sequence *sequence, const uint8_t *record, struct sequence_row *row);

// Adds the events by which an applier advances the sequence to that row.
void sequence_add_events(const struct sequence_row *row, struct text *events);

#endif
