// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A server with a binary log puts the rows of local tables into the write set of a transaction that also writes InnoDB. The other nodes
// have other rows in these tables, and could not apply that.
#ifndef CARILLON_GUARD_LOCAL_ROWS_H
#define CARILLON_GUARD_LOCAL_ROWS_H

#include <stddef.h>
#include <stdint.h>

// Takes them out of the events, and returns the length of what is left.
size_t local_rows_cut(uint8_t *events, size_t length);

#endif
