// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// By default an applier of MariaDB passes over the deletion of a row that it lacks. Mostly that shows that this node's data differs.
#ifndef CARILLON_MISSING_ROWS_H
#define CARILLON_MISSING_ROWS_H

#include <stdbool.h>

struct event;
struct provider;

// In an applier, whenever the server returns from a write set or a batch. The node leaves if it has committed one without such a row.
void missing_rows_judge(struct provider *p, const struct event *event, bool is_committed);

#endif
