// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "notes.h"

#include "completion.h"

#include <ctype.h>
#include <stdlib.h>

void notes_add_digits(struct text *to, const char *name, size_t length) {
    for (size_t i = 0; i < length; i++) {
        text_format(to, "%02x", (unsigned char)name[i]);
    }
}

const char *notes_read_digits(const char *at, char name[NAME_BYTES]) {
    size_t length = 0;
    for (; length < NAME_BYTES - 1 && isxdigit((unsigned char)at[0]) && isxdigit((unsigned char)at[1]); at += 2) {
        name[length++] = (char)strtoul((char[]){at[0], at[1], 0}, NULL, 16);
    }
    name[length] = 0;
    return at;
}

void notes_add_name(struct text *notes, const char *note, const char *name, size_t length) {
    text_format(notes, " %s=", note);
    notes_add_digits(notes, name, length);
}

bool notes_read_name(const struct query_event *found, const char *note, char name[NAME_BYTES]) {
    const char *at = completion_find_note(found, note);
    notes_read_digits(at ? at : "", name);
    return at != NULL;
}
