// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The text that other nodes get for a client's statement. The server writes its own for some statements, which may mean something else.
#ifndef CARILLON_GUARD_SENT_TEXT_H
#define CARILLON_GUARD_SENT_TEXT_H

#include "mariadb/query_event.h"

// Adds the text to send in place of the event's body. It adds nothing if that is right. Returns NULL, or the reason for a refusal.
const char *sent_text_correct(void *session, const struct query_event *found, struct text *to);

#endif
