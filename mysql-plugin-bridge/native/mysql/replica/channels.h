// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server's replication channels. A thread lets them run while this node has the role, and keeps them stopped while another node has it.
#ifndef CARILLON_MYSQL_CHANNELS_H
#define CARILLON_MYSQL_CHANNELS_H

#include "base/lexer.h"
#include "mysql/server/server.h"
#include "mysql/statements/kinds.h"

// When the plugin is loaded. Keeps the server from starting its channels before it is a node.
void channels_defer(void);
// Once the server has started.
bool channels_start(void);
// Once the provider has disconnected.
void channels_join(void);

// Before a client's START REPLICA. False: the client has its error.
bool channels_may_start(const struct statement *start);
// The server's hook for a receiver thread that has not connected yet. Holds it back until the node has the role, or stops it.
int channels_receiver_starts(void *parameters);
// A client's statement of any kind has succeeded.
void channels_follow(enum statement_kind kind);
// The cluster has failed that session's transaction for a reason that passes. If that stops a channel, the channel is started again.
// NULL: the session is not known.
void channels_interrupted(THD *session);

bool channels_exist(void);
// For the status: Active, Standby or Off.
const char *channels_state(void);

#endif
