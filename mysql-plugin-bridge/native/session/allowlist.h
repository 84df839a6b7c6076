// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Questions of the sidecar to the server's allow list.
#ifndef CARILLON_PEERS_H
#define CARILLON_PEERS_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

struct provider;
struct question;

struct allowlist {
    pthread_mutex_t lock;
    pthread_cond_t wake;
    struct question *first;
    struct question *last;
    pthread_t thread;
    bool started;
    bool stop;
    bool asking; // a call of the server is under way
    pthread_cond_t idle;
};

void allowlist_init(struct allowlist *peers);
// After allowlist_stop.
void allowlist_destroy(struct allowlist *peers);
// Has the server asked about `ip` (from malloc, taken over); the sidecar gets the answer under `id`. Never blocks.
void allowlist_ask(struct provider *p, uint64_t id, char *ip);
// What was not asked yet is dropped; waits for the answer that the server is thinking about. After that it is left alone: it may end.
void allowlist_settle(struct provider *p);
// The same, for good.
void allowlist_stop(struct provider *p);

#endif
