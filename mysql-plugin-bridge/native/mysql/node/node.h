// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server as a node: from the plugin's start, through its group's views, to its end.
#ifndef CARILLON_MYSQL_NODE_H
#define CARILLON_MYSQL_NODE_H

#include "base/provider.h"
#include "mysql/server/sql.h"

bool node_start(void);
// Has the node leave its group, and the plugin's threads close their sessions. It does not wait for them: an applier may wait for a lock
// until the server ends that lock's client. May be called again.
void node_stop(void);
// Waits for the threads.
void node_free(void);
// Logs why the server cannot be a node, and shuts it down with exit status 1.
void node_fail(const char *format, ...) __attribute__((format(printf, 1, 2)));

wsrep_t *node_wsrep(void);
// NULL until the server takes sessions and has a sidecar.
struct provider *node_provider(void);
// It has been synced since it entered the primary component.
bool node_is_ready(void);
bool node_is_stopping(void);
// Sleeps, and tells whether the node goes on.
bool node_pause(int64_t nanoseconds);

#endif
