// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "hidden_members.h"

#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <unistd.h>

// Each answer is one digit of the offset.
size_t hidden_member_offset(enum symbol getter) {
    enum { OBJECT_BYTES = 64 << 10, BASE = 128 };
    uint8_t (*get)(void *object);
    uint8_t *object = symbol_bind(&get, getter) ? malloc(OBJECT_BYTES) : NULL;
    size_t offset = 0;
    for (size_t unit = 1; object && unit < OBJECT_BYTES; unit *= BASE) {
        for (size_t i = 0; i < OBJECT_BYTES; i++) {
            object[i] = (uint8_t)(i / unit % BASE + 1);
        }
        offset += (get(object) - 1u) * unit;
    }
    free(object);
    return offset < OBJECT_BYTES ? offset : 0;
}

// The kernel answers a bad address with an error, and not with a signal.
bool hidden_member_peek(const void *address, void *copy, size_t length) {
    int ends[2];
    if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0) {
        return false;
    }
    const bool is_read = write(ends[1], address, length) == (ssize_t)length && read(ends[0], copy, length) == (ssize_t)length;
    close(ends[0]);
    close(ends[1]);
    return is_read;
}
