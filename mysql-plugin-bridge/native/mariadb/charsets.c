// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "charsets.h"

#include "base/symbols.h"

#include <stdlib.h>

enum { COLLATION_UTF8MB4 = 45, COLLATION_BINARY = 63, CHARACTER_BYTES_MAX = 4 };

static bool needs_conversion(const char *text, size_t length, unsigned charset) {
    size_t ascii = 0;
    while (ascii < length && !(text[ascii] & 0x80)) {
        ascii++;
    }
    return ascii < length && charset != COLLATION_BINARY;
}

// False: some character has become a question mark, or `to` has failed.
static bool add_converted(const char *text, size_t length, unsigned from_number, unsigned to_number, struct text *to) {
    const void *(*charset)(unsigned number, unsigned long flags);
    uint32_t (*convert)(char *to, uint32_t room, const void *to_charset, const char *from, uint32_t length, const void *from_charset,
                        unsigned *errors);
    const size_t room = CHARACTER_BYTES_MAX * length;
    const bool is_possible = symbol_bind(&charset, SYMBOL_CHARSET_NUMBERED) && symbol_bind(&convert, SYMBOL_MARIADB_CONVERT) &&
                             charset(from_number, 0) && charset(to_number, 0) && room <= UINT32_MAX;
    char *converted = is_possible ? malloc(room) : NULL;
    unsigned errors = 0;
    if (converted) {
        text_add(to, converted,
                 convert(converted, (uint32_t)room, charset(to_number, 0), text, (uint32_t)length, charset(from_number, 0), &errors));
    }
    to->failed |= !converted;
    free(converted);
    return !to->failed && errors == 0;
}

struct statement charsets_to_utf8(struct statement statement, unsigned charset, struct text *room) {
    if (needs_conversion(statement.text, statement.length, charset)) {
        add_converted(statement.text, statement.length, charset, COLLATION_UTF8MB4, room);
        statement.text = room->failed ? statement.text : room->at;
        statement.length = room->failed ? statement.length : room->length;
    }
    return statement;
}

bool charsets_add_from_utf8(const char *text, size_t length, unsigned charset, struct text *to) {
    if (needs_conversion(text, length, charset)) {
        return add_converted(text, length, COLLATION_UTF8MB4, charset, to);
    }
    text_add(to, text, length);
    return true;
}
