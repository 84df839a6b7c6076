// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Reads the AUTO_INCREMENT column of the row that one of the server's handlers is writing. It works in both kinds of server.
#ifndef CARILLON_KEY_COLUMN_H
#define CARILLON_KEY_COLUMN_H

#include "mariadb/handler.h"

#include <stdbool.h>
#include <stdint.h>

// Learns where the server keeps that column. After false the other functions must not be called.
bool key_column_find(void);
// NULL: the table has none.
const void *key_column_of(const struct handler *handler);
uint64_t key_column_value(const void *column);
// Whether it is an INT or a BIGINT.
bool key_column_is_wide(const void *column);

#endif
