// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Bytes that grow, with a zero behind them. Once memory has run out `failed` stays set, so that a caller looks once, at the end.
#ifndef CARILLON_TEXT_H
#define CARILLON_TEXT_H

#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>

struct text {
    char *at;
    size_t length;
    size_t capacity;
    bool failed;
};

void text_add(struct text *text, const void *bytes, size_t length);
void text_format(struct text *text, const char *format, ...) __attribute__((format(printf, 2, 3)));
void text_vformat(struct text *text, const char *format, va_list arguments) __attribute__((format(printf, 2, 0)));
// A string that every sql_mode and character set read alike.
void text_hexadecimal(struct text *text, const char *value);
// Between `quote`s, which are doubled within: a name, or a string. A string with a backslash is hexadecimal, as sql_mode decides on those.
void text_quote(struct text *text, char quote, const char *value);
void text_base64(struct text *text, const void *bytes, size_t length);
bool text_is_ascii(const char *value);
// Keeps the memory, unless it is much.
void text_clear(struct text *text);
void text_free(struct text *text);

#endif
