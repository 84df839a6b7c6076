// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// USER() and CURRENT_USER() in the default of a new column. While a thread runs DDL with the notes of this file, they name the
// origin's client.
#ifndef CARILLON_GUARD_SESSION_FUNCTIONS_H
#define CARILLON_GUARD_SESSION_FUNCTIONS_H

#include "mariadb/query_event.h"

// Before the server runs statements. False: it lacks a symbol.
bool session_functions_install(void);
// On the origin. False: the server does not tell what USER() gives.
bool session_functions_add_notes(void *session, const struct statement *statement, struct text *notes);
// These are for the calling thread.
void session_functions_begin(const struct query_event *found);
void session_functions_end(void);

#endif
