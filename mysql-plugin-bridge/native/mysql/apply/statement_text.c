// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "statement_text.h"

#include <string.h>

static const char MAGIC[] = "\0statement";

void statement_text_pack(struct bytes event, struct text *annotation) {
    binlog_add_header(annotation, BINLOG_ANNOTATION, sizeof MAGIC + event.length);
    text_add(annotation, MAGIC, sizeof MAGIC);
    text_add(annotation, event.at, event.length);
}

bool statement_text_unpack(struct bytes annotation, struct text *event) {
    const size_t head = EVENT_HEADER + sizeof MAGIC;
    if (binlog_type(annotation) != BINLOG_ANNOTATION || annotation.length < head ||
        memcmp(annotation.at + EVENT_HEADER, MAGIC, sizeof MAGIC) != 0) {
        return false;
    }
    struct bytes rest = {annotation.at + head, annotation.length - head};
    struct bytes packed;
    if (event && binlog_next(&rest, &packed) && binlog_type(packed) == BINLOG_ROWS_QUERY) {
        text_add(event, packed.at, packed.length);
    }
    return true;
}
