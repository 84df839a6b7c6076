// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Stands in for GET_LOCK and the other functions for named locks, in both kinds of server.
#ifndef CARILLON_LOCK_FUNCTIONS_H
#define CARILLON_LOCK_FUNCTIONS_H

// Call it before the server takes clients.
void lock_functions_install(void);

#endif
