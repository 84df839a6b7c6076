// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Some settings that DDL reads have only a global value. An applier takes the origin's for the length of the statement.
#ifndef CARILLON_GUARD_GLOBAL_SETTINGS_H
#define CARILLON_GUARD_GLOBAL_SETTINGS_H

#include "mariadb/query_event.h"

#define TRUST_IN_FUNCTIONS "log_bin_trust_function_creators"

// The value with which a client's statement will run, even while an applier has that of another node.
unsigned long global_settings_own_value(const char *name);
// On the origin. Adds a note for each setting that the session's statement may read. `needs_trust`: see definers.h.
void global_settings_add_notes(void *session, bool needs_trust, struct text *notes);
// In an applier, before and after the statement.
void global_settings_adopt(const struct query_event *found);
void global_settings_restore(void);
// Without a binary log one server asks no SUPER for a trigger, but a node does, because it keeps such a log in memory. This turns the
// variable on, which has no other effect there. It is fast, and is called for every statement, since SET GLOBAL can turn it off.
void global_settings_trust_creators(void);
// After a client's SET. The operator's value stays, even if it is the one that an applier has just adopted.
void global_settings_follow_set(void *session);

#endif
