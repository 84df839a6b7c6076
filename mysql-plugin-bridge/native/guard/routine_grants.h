// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// With automatic_sp_privileges the creator of a routine gets EXECUTE and ALTER ROUTINE on it, unless the account has them already. An
// applier has them, and so grants nothing.
#ifndef CARILLON_GUARD_ROUTINE_GRANTS_H
#define CARILLON_GUARD_ROUTINE_GRANTS_H

#include "mariadb/query_event.h"

struct provider;

// On the origin, for a statement that creates a routine. Adds notes that name the account, if the server is going to grant to it. Returns
// NULL, or the reason for a refusal.
const char *routine_grants_add_notes(void *session, const struct query_event *found, struct text *notes);
// In an applier, before and after the statement.
void routine_grants_prepare(const struct query_event *found);
void routine_grants_give(const struct provider *p);

#endif
