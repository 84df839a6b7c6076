// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A client of the server whose thread waits in the provider for a long time. Its own thread calls all of these.
#ifndef CARILLON_WAITING_CLIENT_H
#define CARILLON_WAITING_CLIENT_H

#include <stdbool.h>
#include <stdint.h>

struct waiting_client {
    void *thread; // of the server; NULL: the server does not show it
    const char *former_state;
};

// The process list shows `state`, a constant, until the end.
void waiting_client_begin(struct waiting_client *client, uint64_t connection, const char *state);
void waiting_client_end(const struct waiting_client *client);
bool waiting_client_is_killed(const struct waiting_client *client);
// The session's lock_wait_timeout, in seconds.
int64_t waiting_client_timeout(const struct waiting_client *client);
// The client gets error 1213 with this message. The server keeps no other error that tells of a rollback.
void waiting_client_fail(const char *message);

#endif
