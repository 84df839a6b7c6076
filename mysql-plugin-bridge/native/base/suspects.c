// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "suspects.h"

#include "frames.h"

#include <pthread.h>
#include <string.h>

// A Unix socket takes a frame of this size whole or not at all.
enum { WAITING_BYTES = 8 << 10 };

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
// As the frame has them.
static uint8_t waiting[WAITING_BYTES];
static size_t waiting_length;

static uint8_t *put_text(uint8_t *at, const char *text, size_t length) {
    put_u32(at, (uint32_t)length);
    memcpy(at + sizeof(uint32_t), text, length);
    return at + sizeof(uint32_t) + length;
}

void suspects_add(enum suspicion why, const char *database, const char *table) {
    const size_t database_length = strlen(database);
    const size_t table_length = strlen(table);
    const size_t length = 1 + 2 * sizeof(uint32_t) + database_length + table_length;
    pthread_mutex_lock(&lock);
    if (length <= WAITING_BYTES - waiting_length) {
        uint8_t *entry = waiting + waiting_length;
        *entry = (uint8_t)why;
        put_text(put_text(entry + 1, database, database_length), table, table_length);
        waiting_length += memmem(waiting, waiting_length, entry, length) ? 0 : length;
    }
    pthread_mutex_unlock(&lock);
}

size_t suspects_put(struct frame_out *out) {
    pthread_mutex_lock(&lock);
    const size_t length = waiting_length;
    frame_put(out, waiting, length);
    pthread_mutex_unlock(&lock);
    return length;
}

void suspects_remove(size_t length) {
    pthread_mutex_lock(&lock);
    length = length < waiting_length ? length : waiting_length; // tests run several providers in one process
    waiting_length -= length;
    memmove(waiting, waiting + length, waiting_length);
    pthread_mutex_unlock(&lock);
}
