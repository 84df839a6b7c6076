// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Finds the members of the server's objects, whose places depend on its build.
#ifndef CARILLON_HIDDEN_MEMBERS_H
#define CARILLON_HIDDEN_MEMBERS_H

#include "base/symbols.h"

// The offset of the byte that `getter` returns for an object of at most 64 KiB in which no byte is zero. 0: it is not known.
size_t hidden_member_offset(enum symbol getter);
// Copies at most a page from an address that may be no pointer at all. False: the memory cannot be read.
bool hidden_member_peek(const void *address, void *copy, size_t length);

#endif
