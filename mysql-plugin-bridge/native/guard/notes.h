// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Names in the notes that travel with a statement. A name could end the comment that holds them, so it is written in hexadecimal.
#ifndef CARILLON_GUARD_NOTES_H
#define CARILLON_GUARD_NOTES_H

#include "mariadb/query_event.h"

void notes_add_name(struct text *notes, const char *note, const char *name, size_t length);
// False: the statement has no such note.
bool notes_read_name(const struct query_event *found, const char *note, char name[NAME_BYTES]);
// The hexadecimal digits alone. The reader returns the place behind them.
void notes_add_digits(struct text *to, const char *name, size_t length);
const char *notes_read_digits(const char *at, char name[NAME_BYTES]);

#endif
