// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "silence.h"

#define LOOK (SILENCE_LOOK_MS * 1000000LL)

void silence_heard(struct silence *s, int64_t now) { *s = (struct silence){.looked = now}; }

enum silence_result silence_look(struct silence *s, int64_t now, int64_t patience) {
    const int64_t since = now - s->looked;
    s->looked = now;
    // A process that was stopped, or got no processor, finds the answer that came meanwhile only behind this.
    s->lasted += since < LOOK ? since : LOOK;
    if (!s->asked) {
        const bool ask = s->lasted >= LOOK;
        s->lasted = ask ? 0 : s->lasted;
        s->asked = ask;
        return ask ? SILENCE_ASK : SILENCE_WAIT;
    }
    return s->lasted + LOOK >= patience ? SILENCE_HANGS : SILENCE_WAIT;
}
