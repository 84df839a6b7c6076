// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// An applier's session has the global settings of the time when it began, and those are meant for clients.
#ifndef CARILLON_GUARD_APPLIER_SETTINGS_H
#define CARILLON_GUARD_APPLIER_SETTINGS_H

#include "mariadb/query_event.h"

// Lets the session wait and work whatever the global timeouts are. Unless it runs DDL, it also gets today's global values of the settings
// by which the node's clients compute virtual columns.
void applier_settings_correct(void *session);

// On the origin, for the settings that travel outside of SET STATEMENT. old_mode says what the name utf8 means, and the parser reads it
// before that takes effect. No statement sets a session's max_allowed_packet. And a table of stopwords may have been dropped meanwhile.
void applier_settings_add_notes(void *session, struct text *notes);

// The following three change an applier's session until applier_settings_restore().

// The session keeps the time zone with which these events begin, if they have one.
void applier_settings_follow_rows(struct bytes events);
void applier_settings_take_notes(void *session, const struct query_event *found);
void applier_settings_take_charsets(void *session, const struct query *query);
// For CREATE TABLE ... SELECT, which travels among rows. Its text has all options of the origin's table except the engine, and the origin
// has accepted them. So this node's defaults must add none, and its strict mode must reject none.
void applier_settings_take_no_defaults(void *session);
void applier_settings_restore(void);

#endif
