// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// How the server guards its lists of observers. By default each statement takes a global lock to keep the observers loaded.
//
// SET GLOBAL of this variable can hang the whole server. The statement holds the lock of all variables, and waits until no session is
// within an observer. The plugin's observers read session variables, which can take that same lock.
#ifndef CARILLON_MYSQL_OBSERVER_LOCKS_H
#define CARILLON_MYSQL_OBSERVER_LOCKS_H

#define OBSERVER_LOCKS_VARIABLE "replication_optimize_for_static_plugin_config"

// Turns the variable on as SET GLOBAL does, but without the lock of all variables.
void observer_locks_optimize(void);

#endif
