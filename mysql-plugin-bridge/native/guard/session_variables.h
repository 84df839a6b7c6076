// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The variables of a session that travel with its DDL. The server says which ones it has, also those of plugins.
#ifndef CARILLON_GUARD_SESSION_VARIABLES_H
#define CARILLON_GUARD_SESSION_VARIABLES_H

#include "base/text.h"

// Adds a blank, NAME=VALUE and a comma for each, as SET STATEMENT takes them. No value has a blank. `to` has failed if the server does not
// tell its variables.
void session_variables_add(void *session, struct text *to);
// Whether this server takes such assignments. It may lack a time zone, an engine, or a choice that a later version has.
bool session_variables_are_accepted(const char *assignments);

#endif
