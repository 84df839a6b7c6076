// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "client.h"

#include "base/symbols.h"

#include <stdlib.h>
#include <string.h>

enum { SHARDS = 256, OPTION_LOCKED_TABLES = 1 << 21 };

struct provider *_Atomic client_provider;
const struct client_server *client_server;

static struct {
    void *(*session)(void);
    unsigned long (*connection)(const void *session);
    long long (*options)(const void *session, long long mask);
} server;

// Records are used again and never freed, so that a thread can keep a pointer to the one that it has used last.
static struct shard {
    pthread_mutex_t lock;
    struct client *clients;
} shards[SHARDS];
static _Thread_local struct client *latest;

static void prepare_shards(void) {
    for (size_t i = 0; i < SHARDS; i++) {
        pthread_mutex_init(&shards[i].lock, NULL);
    }
}

bool clients_start(struct provider *p, const struct client_server *its_server) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, prepare_shards);
    if (!symbol_bind(&server.session, has_plugin() ? SYMBOL_THD_GET_CURRENT_THD : SYMBOL_CURRENT_THD) ||
        !symbol_bind(&server.connection, SYMBOL_THD_GET_THREAD_ID) || !symbol_bind(&server.options, SYMBOL_THD_TEST_OPTIONS)) {
        return false;
    }
    client_server = its_server;
    client_provider = p;
    return true;
}

void clients_stop(const struct provider *p) {
    if (client_provider == p) {
        client_provider = NULL;
    }
}

void *client_session(void) { return server.session(); }

bool client_has_locked_tables(void *session) { return server.options(session, OPTION_LOCKED_TABLES) != 0; }

static struct shard *shard_of(const void *session) { return &shards[((uintptr_t)session * UINT64_C(0x9E3779B97F4A7C15) >> 32) % SHARDS]; }

static struct client *search(const struct shard *shard, const void *session) {
    struct client *client = shard->clients;
    while (client && client->session != session) {
        client = client->next;
    }
    return client;
}

struct client *client_find(void *session) {
    if (!latest || latest->session != session) {
        struct shard *shard = shard_of(session);
        pthread_mutex_lock(&shard->lock);
        latest = search(shard, session);
        pthread_mutex_unlock(&shard->lock);
    }
    return latest;
}

struct client *client_of(void *session) {
    if (client_find(session)) {
        return latest;
    }
    struct shard *shard = shard_of(session);
    pthread_mutex_lock(&shard->lock);
    latest = search(shard, NULL);
    if (!latest && (latest = calloc(1, sizeof *latest))) {
        latest->next = shard->clients;
        shard->clients = latest;
    }
    if (latest) {
        latest->session = session;
        latest->connection = server.connection(session);
    }
    pthread_mutex_unlock(&shard->lock);
    return latest;
}

void client_forget_locks(struct client *client) {
    if (client->locks.table_count > 0) {
        memset(client->handlers, 0, sizeof client->handlers);
    }
    held_locks_clear(&client->locks);
}

void client_forget(struct client *client) {
    struct shard *shard = shard_of(client->session);
    held_locks_free(&client->locks);
    text_free(&client->locked_tables);
    free(client->named);
    pthread_mutex_lock(&shard->lock);
    client->session = NULL;
    memset(&client->connection, 0, offsetof(struct client, next) - offsetof(struct client, connection));
    pthread_mutex_unlock(&shard->lock);
}
