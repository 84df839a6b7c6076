// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// SET PERSIST and SET PERSIST_ONLY. What a node accepts holds after a restart, and does not keep the node from starting.
#ifndef CARILLON_MYSQL_PERSIST_H
#define CARILLON_MYSQL_PERSIST_H

#include "mysql/server/sql.h"

// ---- persist.c

// Sees every audit event. False: the statement is refused, and has its error.
bool persist_admits(int event_class, const void *event);
// Tells whether the calling thread runs a statement that persists variables.
bool persist_is_running(void);

// ---- persisted_options.c: wsrep_provider_options, of which only what clients have assigned is persisted

// At the start, before the node has a provider. Adds what was persisted to the options of my.cnf.
void persisted_options_load(const char *options);
// A statement is about to persist `options`. NULL, or why it must not.
const char *persisted_options_prepare(const char *options);
// The text that the server is to persist for the calling thread's statement, which keeps it until its end. NULL: there is none.
const char *persisted_options_prepared(void);
// The calling thread's statement has ended.
void persisted_options_finish(void);

#endif
