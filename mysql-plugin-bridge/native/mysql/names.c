// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "names.h"

#include <stdlib.h>
#include <string.h>

struct statement names_readable(struct bytes text, const CHARSET *charset, uint64_t sql_mode, struct text *converted) {
    struct statement statement = {(const char *)text.at, text.length, sql_mode, server.version};
    bool is_ascii = true;
    for (size_t i = 0; i < text.length; i++) {
        is_ascii &= text.at[i] < 0x80;
    }
    if (is_ascii || !charset || charset->number == COLLATION_BINARY) { // whose names the server takes for UTF-8
        return statement;
    }
    const size_t room = 4 * text.length;
    char *utf8 = malloc(room);
    converted->failed |= !utf8;
    if (utf8) {
        unsigned errors = 0;
        const CHARSET *to = server.charset(COLLATION_UTF8MB4, 0);
        text_add(converted, utf8, server.convert(utf8, room, to, statement.text, text.length, charset, &errors));
        free(utf8);
    }
    if (!converted->failed) {
        statement.text = converted->at;
        statement.length = converted->length;
    }
    return statement;
}

void names_of_tables(const struct statement *statement, const char *database, struct text *names) {
    statement_add_tables(statement, database, names);
    if (*server.folds_names && !names->failed) {
        struct text folded = {0};
        for (size_t at = 0, length; at < names->length; at += length) {
            length = strlen(names->at + at) + 1;
            server.to_lower(names->at + at); // which may shorten it
            text_add(&folded, names->at + at, strlen(names->at + at) + 1);
        }
        text_free(names);
        *names = folded;
    }
}
