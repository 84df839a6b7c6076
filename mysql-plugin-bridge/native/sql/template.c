// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "template.h"

void template_fill(const char *query, const char *database, const char *name, struct text *sql) {
    for (const char *at = query; *at; at++) {
        switch (*at == '%' ? *++at : 0) {
        case 'd': text_quote(sql, '\'', database); break;
        case 'n': text_quote(sql, '\'', name); break;
        case 'b': text_quote(sql, '`', database); break;
        case 't':
            text_quote(sql, '`', database);
            text_add(sql, ".", 1);
            text_quote(sql, '`', name);
            break;
        default: text_add(sql, at, 1);
        }
    }
}
