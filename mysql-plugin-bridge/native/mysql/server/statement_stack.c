// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "statement_stack.h"

#include <alloca.h>
#include <stdint.h>

// For the frames of the plugin and the provider, and for their calls to the server that are no statements.
enum { ROOM_ABOVE_BYTES = 256 << 10 };

static _Thread_local uintptr_t place;

// The distance from the frame address to the gap must be the same for all callers. Inlining or a sanitizer's padding would change it.
__attribute__((noinline, no_sanitize_address)) void statement_stack_run(void (*work)(void *context), void *context) {
    const uintptr_t frame = (uintptr_t)__builtin_frame_address(0);
    if (!place) {
        place = frame - ROOM_ABOVE_BYTES;
    }
    const void *gap = alloca(frame > place ? frame - place : 1);
    work(context);
    __asm__ volatile("" : : "r"(gap) : "memory"); // or the compiler would leave the gap out
}
