// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "commit_list.h"

#include <pthread.h>
#include <stddef.h>

enum { SHARDS = 64 };

static struct shard {
    _Alignas(64) pthread_mutex_t lock;
    struct commit *_Atomic first;
} shards[SHARDS];

static void __attribute__((constructor)) make_locks(void) {
    for (size_t i = 0; i < SHARDS; i++) {
        pthread_mutex_init(&shards[i].lock, NULL);
    }
}

void commits_enlist(struct commit *commit) {
    struct shard *shard = &shards[commit->thread_id % SHARDS];
    pthread_mutex_lock(&shard->lock);
    commit->next = shard->first;
    shard->first = commit;
    pthread_mutex_unlock(&shard->lock);
}

static struct commit *look_up(uint32_t thread_id, bool takes) {
    struct shard *shard = &shards[thread_id % SHARDS];
    if (!shard->first) {
        return NULL; // as for every read
    }
    pthread_mutex_lock(&shard->lock);
    struct commit *before = NULL;
    struct commit *commit = shard->first;
    for (; commit && commit->thread_id != thread_id; commit = commit->next) {
        before = commit;
    }
    if (commit && takes && before) {
        before->next = commit->next;
    } else if (commit && takes) {
        shard->first = commit->next;
    }
    pthread_mutex_unlock(&shard->lock);
    return commit;
}

bool commits_include(uint32_t thread_id) { return look_up(thread_id, false) != NULL; }

struct commit *commits_take(uint32_t thread_id) { return look_up(thread_id, true); }
