// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The state of the server as a node, which all parts of the plugin ask for.
#ifndef CARILLON_MYSQL_NODE_H
#define CARILLON_MYSQL_NODE_H

#include "base/provider.h"
#include "mysql/server/sql.h"

// A view has the least version that its members have announced. Release 1.0.0 announces PROTOCOL_WITH_SOURCE_GTIDS.
enum { PROTOCOL_OF_PLUGIN = 6 };

// Connects the provider to its group. Fails also if the node stops meanwhile.
bool node_connect(void);
// Has the node leave its group, and the plugin's threads close their sessions. It does not wait for them: an applier may wait for a lock
// until the server ends that lock's client. May be called again.
void node_stop(void);
// Logs why the server cannot be a node, and shuts it down with exit status 1.
void node_fail(const char *format, ...) __attribute__((format(printf, 1, 2)));
bool node_has_failed(void);

wsrep_t *node_wsrep(void);
// NULL until the server takes sessions and has a sidecar.
struct provider *node_provider(void);
void node_set_provider(struct provider *started);
// Returns whether the node was synced before.
bool node_set_synced(bool is);
// It has been synced since it entered the primary component.
bool node_is_ready(void);
// A member of its latest view has release 1.0.0.
bool node_has_older_peer(void);
bool node_is_stopping(void);
// Sleeps, and tells whether the node goes on.
bool node_pause(int64_t nanoseconds);

#endif
