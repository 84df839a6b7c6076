// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "closed_connections.h"

#include <stdio.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static uint32_t latest[CLOSED_CONNECTIONS_MAX];
static size_t count;

// The id is listed first, since the endpoint asks as soon as the connection has ended.
bool closed_connections_close(struct sql *sql, uint32_t thread_id) {
    pthread_mutex_lock(&lock);
    latest[count++ % CLOSED_CONNECTIONS_MAX] = thread_id;
    pthread_mutex_unlock(&lock);
    return sql_run(sql, "KILL %u", thread_id);
}

void closed_connections_list(char text[CLOSED_CONNECTIONS_TEXT_BYTES]) {
    size_t length = 0;
    *text = '\0';
    pthread_mutex_lock(&lock);
    for (size_t age = 0; age < count && age < CLOSED_CONNECTIONS_MAX; age++) {
        length += (size_t)snprintf(text + length, CLOSED_CONNECTIONS_TEXT_BYTES - length, age ? ",%u" : "%u",
                                   latest[(count - 1 - age) % CLOSED_CONNECTIONS_MAX]);
    }
    pthread_mutex_unlock(&lock);
}
