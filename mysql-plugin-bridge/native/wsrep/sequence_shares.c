// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "sequence_shares.h"

#include "write_set/tables.h"

#include <pthread.h>

// A sequence whose place another one takes is forgotten. That can waste a cache, but repeats no value.
enum { PLACES = 4096 };

struct share {
    uint64_t sequence; // a hash of its name
    uint64_t size;
    bool may_be_elsewhere;
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct share shares[PLACES];

static uint64_t hash_of(const struct sequence *sequence) { return table_hash(table_name_of(sequence->database, sequence->name)); }

static struct share share_of(const struct sequence *sequence) {
    const uint64_t hash = hash_of(sequence);
    pthread_mutex_lock(&lock);
    const struct share share = shares[hash % PLACES];
    pthread_mutex_unlock(&lock);
    return share.sequence == hash ? share : (struct share){hash, UINT64_MAX, true};
}

static void keep(const struct sequence *sequence, uint64_t size, bool may_be_elsewhere) {
    const uint64_t hash = hash_of(sequence);
    pthread_mutex_lock(&lock);
    shares[hash % PLACES] = (struct share){hash, size, may_be_elsewhere};
    pthread_mutex_unlock(&lock);
}

uint64_t sequence_share_size(const struct sequence *sequence) { return share_of(sequence).size; }

bool sequence_share_may_be_elsewhere(const struct sequence *sequence) { return share_of(sequence).may_be_elsewhere; }

void sequence_share_note_reservation(const struct sequence *sequence, bool is_own) {
    const uint64_t size = sequence_share_size(sequence);
    keep(sequence, !is_own ? 1 : size > UINT64_MAX / 2 ? UINT64_MAX : 2 * size, !is_own);
}

void sequence_share_begin_anew(const struct sequence *sequence) { keep(sequence, UINT64_MAX, false); }
