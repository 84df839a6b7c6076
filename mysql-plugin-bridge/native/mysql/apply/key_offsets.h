// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Gives new sessions the node's own auto_increment_offset for as long as the members need that: see wsrep/key_step.h.
#ifndef CARILLON_MYSQL_KEY_OFFSETS_H
#define CARILLON_MYSQL_KEY_OFFSETS_H

#include "mysql/server/sql.h"

// Call it with each primary view.
void key_offsets_follow(struct sql *sql, const wsrep_view_info_t *view);

#endif
