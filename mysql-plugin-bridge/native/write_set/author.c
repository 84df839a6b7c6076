// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "author.h"

#include <time.h>

static bool add_text(struct write_set *ws, wsrep_buf_t text) {
    return (text.len == 0 || ws_append_annotation(ws, text.ptr, text.len)) && ws_append_annotation(ws, "", 1);
}

void author_annotate(struct write_set *ws, const struct author *author) {
    const uint8_t version = 1;
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    const int64_t now_ms = (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
    ws->annotation.length = 0;
    if (!ws_append_annotation(ws, &version, sizeof version) || !ws_append_annotation(ws, &now_ms, sizeof now_ms) ||
        !add_text(ws, author->user) || !add_text(ws, author->host) || !add_text(ws, author->address)) {
        ws->annotation.length = 0;
    }
}
