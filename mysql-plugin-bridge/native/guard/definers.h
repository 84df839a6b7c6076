// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// With whose privileges a view or a stored program will run. Appliers have all privileges, and take the definer from the statement's text.
#ifndef CARILLON_GUARD_DEFINERS_H
#define CARILLON_GUARD_DEFINERS_H

#include "base/lexer.h"
#include "catalog.h"

// Adds the user and the host, as names_add does. False: the text has no definer, or that is a role.
bool definers_read(const struct statement *sent, struct text *account);
// Whether the text that is about to be sent has a definer that the session may not name. The server would find that out only afterwards.
bool definers_is_forbidden(void *session, const struct statement *sent);
// Whether it makes a function that a server with a binary log may accept only with log_bin_trust_function_creators, even from an applier.
bool definers_function_needs_trust(const void *session, const struct statement *sent);
// Whether it creates a function that this server will reject for lack of that trust, but again only after it has sent the statement.
bool definers_function_lacks_trust(void *session, const struct statement *sent);
// For ALTER VIEW: whether it names no definer, and the view has one that the session may not name.
bool definers_is_forbidden_to_keep(void *session, struct object_name view);

#endif
