// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Other nodes get the text of DDL and of writes to system tables. The server puts the values of a prepared statement into that text only
// if some log wants them, which it decides at the end of the preparation. For that moment the guard turns the session's slow log on.
#ifndef CARILLON_GUARD_PARAMETER_VALUES_H
#define CARILLON_GUARD_PARAMETER_VALUES_H

#include <stdbool.h>

// False: the server lacks a symbol or a variable.
bool parameter_values_install(void);
// Call it at each event of the audit plugin. One comes before the server would write to that log.
void parameter_values_restore(const void *session);

#endif
