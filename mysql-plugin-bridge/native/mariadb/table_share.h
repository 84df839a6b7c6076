// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The name of an open table, from what all its handlers share.
#ifndef CARILLON_TABLE_SHARE_H
#define CARILLON_TABLE_SHARE_H

#include <stdbool.h>

// The names are valid while the table is open. False: it is temporary.
bool table_share_read_names(const void *share, const char **database, const char **name);

#endif
