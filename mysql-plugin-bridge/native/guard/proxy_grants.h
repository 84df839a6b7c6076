// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server checks the right to grant or revoke PROXY in an applier, too, and an applier has no account. But every session has that right
// for its own account. So an applier takes the proxied account's name meanwhile. The origin has checked its client.
#ifndef CARILLON_GUARD_PROXY_GRANTS_H
#define CARILLON_GUARD_PROXY_GRANTS_H

#include "mariadb/query_event.h"

// In an applier, before and after any statement.
void proxy_grants_allow(void *session, const struct query_event *found);
void proxy_grants_end(void);

#endif
