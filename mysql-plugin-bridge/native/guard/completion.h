// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A Query event lacks most settings of its session, so other nodes would run DDL under their own. The origin puts them before the
// statement's text, as SET STATEMENT, which every MariaDB understands and which leaves nothing behind in an applier.
#ifndef CARILLON_GUARD_COMPLETION_H
#define CARILLON_GUARD_COMPLETION_H

#include "mariadb/query_event.h"

// On the origin. Adds the events to send in place of `found`, with the `corrected` text unless that is empty. `notes` go into a comment for
// the guards of other nodes; each is a blank and NAME=VALUE. False: memory has run out, or the server does not tell its variables.
bool completion_add(void *session, const struct query_event *found, const struct text *corrected, const struct text *notes,
                    struct text *events);
// The value of that note, which a blank ends, or NULL.
const char *completion_find_note(const struct query_event *found, const char *name);
// In an applier. Adds events without the settings that it has already or does not know, so that its binary log mostly has the text that
// the client has sent. False: there is nothing to take out, or no memory for that.
bool completion_reduce(void *session, const struct query_event *found, struct text *events);
// Appliers get a copy of replicate_do_db and replicate_ignore_db, by which they would skip statements, but no rows.
void completion_remove_filter(const struct query_event *found);

#endif
