// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// MariaDB's own keys miss conflicts. These are added to them, from the rows of a write set and the definitions of their tables:
// docs/internals/certification.md, "Keys of rows".
#ifndef CARILLON_LACKING_KEYS_H
#define CARILLON_LACKING_KEYS_H

#include <stdbool.h>
#include <stdint.h>

struct held_locks;
struct provider;
struct write_set;

// Turns the protection off if this server does not allow it.
void lacking_keys_init(void);
// Adds PA_UNSAFE to `flags` if the write set must be applied alone, and IMPLICIT_DEPS if a row names a parent that InnoDB has not checked.
// `locks` is as in row_keys.h. False: memory ran out.
bool lacking_keys_add(struct provider *p, struct write_set *ws, struct held_locks *locks, uint32_t *flags, bool *has_counter_key);

#endif
