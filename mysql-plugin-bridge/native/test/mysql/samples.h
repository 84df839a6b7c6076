// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Events that MySQL 8.0.33 wrote, and made-up ones for the tables of a small schema `d`.
#ifndef CARILLON_SAMPLES_H
#define CARILLON_SAMPLES_H

#include "fake_server.h"

enum sample { SAMPLE_TYPES, SAMPLE_TRANSACTION, SAMPLE_PARTITIONS, SAMPLE_CREATE_SELECT, SAMPLE_ALTER, SAMPLE_GRANT, SAMPLES };

// All events of one transaction; samples.c has its statements.
struct bytes sample(enum sample which);
struct bytes event_at(struct bytes events, size_t number);

static inline struct bytes bytes_of(const struct text *text) { return (struct bytes){(const uint8_t *)text->at, text->length}; }

// Has the information schema know the tables of samples.c.
void schema_script(void);
void add_map(struct text *to, const char *table);
// One row, as "1|a". A value may be NULL, or "-" where the row lacks the column; "_" is a zero byte. `after` is for an update.
void add_rows(struct text *to, const char *table, enum binlog_type type, const char *row, const char *after, bool ends);
// Map and rows of "+table 1|a" (insert), "-table 1|a" (delete) or "=table 1|a>1|b" (update). Other texts are statements.
void add_change(struct text *to, const char *change);
void add_turn(struct text *to, bool begins, uint64_t number, const char *table);

#endif
