// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Whether who is connected still answers. Where nothing was heard for a while it is asked something that is always answered; a hang is an
// open question, not a silence when nothing is to be said.
#ifndef CARILLON_SILENCE_H
#define CARILLON_SILENCE_H

#include <stdbool.h>
#include <stdint.h>

// At most so long may whoever looks sleep: what is beyond counts as the time that it stood still itself.
enum { SILENCE_LOOK_MS = 500 };

struct silence {
    int64_t looked;
    int64_t lasted; // since something was heard, or since it was asked; nanoseconds
    bool asked;
};

enum silence_result { SILENCE_WAIT, SILENCE_ASK, SILENCE_HANGS };

void silence_heard(struct silence *s, int64_t now);
// Nothing was heard. ASK: now, once; HANGS: nothing for `patience`, the time before it was asked included.
enum silence_result silence_look(struct silence *s, int64_t now, int64_t patience);

#endif
