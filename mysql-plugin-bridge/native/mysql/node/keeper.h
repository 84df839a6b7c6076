// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The thread that makes the server a node: it starts the provider and the appliers, joins the group, and ends them all after node_stop.
#ifndef CARILLON_MYSQL_KEEPER_H
#define CARILLON_MYSQL_KEEPER_H

#include <stdbool.h>

bool keeper_start(void);
// Waits for the threads of the plugin, and frees the provider.
void keeper_join(void);

#endif
