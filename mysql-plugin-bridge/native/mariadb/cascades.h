// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Where the cascades from a table can lead: docs/internals/certification.md, "Cascades".
#ifndef CARILLON_CASCADES_H
#define CARILLON_CASCADES_H

#include "foreign_keys.h"
#include "keys/table.h"

// Fills the table's lists `cascaded`, `cascaded_parents`, `taken_by_deletes` and `taken_by_updates`. False: memory ran out.
bool cascades_describe(const struct foreign_keys *keys, struct table *table);

#endif
