// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// With a binary log, a recovery commits each prepared transaction that the log has. If the redo log had lost the prepare of an earlier
// one, the data would have a hole before its position. Prepares that are not forced to the disk therefore run in the order of the commits.
#ifndef CARILLON_PREPARE_ORDER_H
#define CARILLON_PREPARE_ORDER_H

#include <stdbool.h>

struct provider;

bool prepare_order_is_needed(struct provider *p);

#endif
