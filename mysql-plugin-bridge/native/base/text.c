// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "text.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { FIRST_CAPACITY = 256, KEPT_CAPACITY = 4 << 20 };

// Where `length` more bytes go; NULL: memory ran out.
static char *extend(struct text *text, size_t length) {
    if (text->failed) {
        return NULL;
    }
    const size_t needed = text->length + length + 1;
    if (!text->at || needed > text->capacity) {
        const size_t capacity = needed + needed / 2 + FIRST_CAPACITY;
        char *at = realloc(text->at, capacity);
        if (!at) {
            text->failed = true;
            return NULL;
        }
        text->at = at;
        text->capacity = capacity;
    }
    text->length += length;
    text->at[text->length] = 0;
    return text->at + text->length - length;
}

void text_add(struct text *text, const void *bytes, size_t length) {
    char *to = extend(text, length);
    if (to && length) {
        memcpy(to, bytes, length);
    }
}

void text_vformat(struct text *text, const char *format, va_list arguments) {
    va_list again;
    va_copy(again, arguments);
    const size_t length = (size_t)vsnprintf(NULL, 0, format, arguments);
    char *to = extend(text, length);
    if (to) {
        vsnprintf(to, length + 1, format, again);
    }
    va_end(again);
}

void text_format(struct text *text, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    text_vformat(text, format, arguments);
    va_end(arguments);
}

void text_hexadecimal(struct text *text, const char *value) {
    text_format(text, "_utf8mb4 X'");
    for (const char *at = value; *at; at++) {
        text_format(text, "%02x", (unsigned char)*at);
    }
    text_format(text, "'");
}

void text_quote(struct text *text, char quote, const char *value) {
    if (quote == '\'' && strchr(value, '\\')) {
        text_hexadecimal(text, value);
        return;
    }
    text_add(text, &quote, 1);
    for (const char *at = value; *at; at++) {
        text_add(text, at, 1);
        if (*at == quote) {
            text_add(text, at, 1);
        }
    }
    text_add(text, &quote, 1);
}

void text_base64(struct text *text, const void *bytes, size_t length) {
    static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=";
    enum { PADDING = 64 };
    const uint8_t *from = bytes;
    char *to = extend(text, (length + 2) / 3 * 4);
    for (size_t i = 0; to && i < length; i += 3) {
        const size_t left = length - i;
        const uint32_t group = (uint32_t)from[i] << 16 | (left > 1 ? (uint32_t)from[i + 1] << 8 : 0) | (left > 2 ? from[i + 2] : 0);
        *to++ = digits[group >> 18];
        *to++ = digits[group >> 12 & 63];
        *to++ = digits[left > 1 ? group >> 6 & 63 : PADDING];
        *to++ = digits[left > 2 ? group & 63 : PADDING];
    }
}

void text_clear(struct text *text) {
    if (text->capacity > KEPT_CAPACITY || !text->at) {
        text_free(text);
        return;
    }
    text->length = 0;
    text->at[0] = 0;
    text->failed = false;
}

void text_free(struct text *text) {
    free(text->at);
    *text = (struct text){0};
}

bool text_is_ascii(const char *value) {
    while (*value && !(*value & 0x80)) {
        value++;
    }
    return !*value;
}
