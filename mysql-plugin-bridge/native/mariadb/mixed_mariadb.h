// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the provider does for a MariaDB in a mixed group; MySQL's plugin sees to the same by itself.
#ifndef CARILLON_MIXED_MARIADB_H
#define CARILLON_MIXED_MARIADB_H

#include "base/wsrep_abi.h"

struct provider;
struct write_set;

// In place of ws_append_key.
bool mixed_append_key(struct write_set *ws, const wsrep_buf_t *parts, size_t count, wsrep_key_type_t type);
// Whether MySQL can apply the write set, whose data are mapped. Else the client has its error.
bool mixed_admit(struct provider *p, const struct write_set *ws, uint32_t flags);

#endif
