// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the group calls this server.
#ifndef CARILLON_IDENTITY_H
#define CARILLON_IDENTITY_H

#include "base/wsrep_abi.h"

struct session;

// What the group calls this server: another one each time that it connects, as with Galera. A server takes a view of the same members
// as the last one for the end of a time without any, and gives up what it has of open streaming transactions.
wsrep_uuid_t session_id(const struct session *session);
void session_new_id(struct session *session);

#endif
