// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the keys of a MariaDB table's rows are made of: docs/internals/certification.md, "Keys of rows".
#ifndef CARILLON_DESCRIPTION_H
#define CARILLON_DESCRIPTION_H

#include "keys/catalog.h"

struct provider;

// The caller's transaction has written to the table, so its definition stands still. The caller becomes a holder.
// NULL: the definition or the foreign keys cannot be read.
struct table *description_take(const struct provider *p, const struct table_map *map);

#endif
