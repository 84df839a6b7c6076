// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "batch_proof.h"

#include "base/protections.h"
#include "base/provider.h"
#include "base/symbols.h"
#include "write_set/batch.h"

#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

enum { SAMPLES = 16, NAMES_OFFSET = ROWS_FLAGS_OFFSET + 2 };

static struct {
    void *(*current_session)(void);
    const char *(*state_of)(const void *session);
    int (*has_changed_for_good)(const void *session);
    _Atomic uint64_t *gtid_words;
    size_t gtid_word_count;
    const char *obstacle; // NULL: none that is known before a write set is applied
} server;

static void find_symbols(void) {
    *(void **)&server.current_session = symbol_address(SYMBOL_CURRENT_THD);
    *(void **)&server.state_of = symbol_address(SYMBOL_WSREP_THD_TRANSACTION_STATE_STR);
    *(void **)&server.has_changed_for_good = symbol_address(SYMBOL_THD_NON_TRANSACTIONAL_UPDATE);
    server.gtid_words = symbol_address(SYMBOL_WSREP_GTID_SERVER);
    server.gtid_word_count = symbol_size(SYMBOL_WSREP_GTID_SERVER) / sizeof(uint64_t);
    if (!server.current_session || !server.state_of || !server.has_changed_for_good || !symbol_address(SYMBOL_OPT_BIN_LOG) ||
        server.gtid_word_count == 0 || server.gtid_word_count > GTID_SERVER_WORDS_MAX) {
        protection_turn_off(PROTECTION_BATCHES);
        server.obstacle = "this server does not show what a batch needs";
    }
}

void batch_proof_give_up(struct provider *p, const char *reason) {
    if (atomic_exchange(&p->batch_proof->state, PROOF_FAILED) != PROOF_FAILED) {
        provider_log(p, WSREP_LOG_INFO, "This node applies no batches of write sets: %s", reason);
    }
}

bool server_is_committing(void) {
    const void *session = server.current_session();
    return session && strcmp(server.state_of(session), "committing") == 0;
}

bool server_has_changed_for_good(void) { return server.has_changed_for_good(server.current_session()) != 0; }

// The names of database and table, each with its length before it and a zero behind it. 0 stands for no table.
static uint64_t mark_of_table(struct bytes map, uint64_t generation) {
    size_t end = NAMES_OFFSET;
    for (int name = 0; name < 2 && end < map.length; name++) {
        end += 1 + map.at[end] + 1;
    }
    return XXH3_64bits_withSeed(map.at + NAMES_OFFSET, (end < map.length ? end : map.length) - NAMES_OFFSET, generation) | 1ULL << 63;
}

static void learn_tables(struct batch_proof *proof, struct bytes events) {
    const uint64_t generation = proof->generation;
    for (struct bytes map; batch_next_changed_table(&events, &map);) {
        const uint64_t mark = mark_of_table(map, generation);
        atomic_store_explicit(&proof->tables[mark % PROVED_TABLES], mark, memory_order_relaxed);
    }
}

bool batch_proof_covers(struct batch_proof *proof, struct bytes events) {
    const uint64_t generation = proof->generation;
    for (struct bytes map; batch_next_changed_table(&events, &map);) {
        const uint64_t mark = mark_of_table(map, generation);
        if (atomic_load_explicit(&proof->tables[mark % PROVED_TABLES], memory_order_relaxed) != mark) {
            return false;
        }
    }
    return true;
}

void batch_proof_forget_tables(struct batch_proof *proof) { proof->generation++; }

bool batch_proof_learn(struct provider *p, struct bytes events) {
    static pthread_once_t looked_for = PTHREAD_ONCE_INIT;
    struct batch_proof *proof = p->batch_proof;
    pthread_once(&looked_for, find_symbols);
    if (proof->state == PROOF_OPEN && server.obstacle) {
        batch_proof_give_up(p, server.obstacle);
    }
    // No batch has such a write set, so it does not matter how the server counts it.
    if (proof->state == PROOF_FAILED || !server_is_committing() || server_has_changed_for_good()) {
        return false;
    }
    learn_tables(proof, events);
    for (size_t i = 0; proof->state == PROOF_OPEN && i < server.gtid_word_count; i++) {
        proof->words_before[i] = atomic_load_explicit(&server.gtid_words[i], memory_order_relaxed);
    }
    if (proof->state == PROOF_OPEN && proof->samples == SAMPLES) {
        atomic_fetch_sub(proof->copy_of_count, 1); // see confirm_copy
    }
    return proof->state == PROOF_OPEN;
}

static void conclude(struct provider *p, bool is_proved) {
    if (is_proved) {
        p->batch_proof->state = PROOF_HOLDS;
    } else {
        protection_turn_off(PROTECTION_BATCHES);
        batch_proof_give_up(p, "this server does not count its commits for GTIDs in the known way");
    }
}

// MariaDB keeps a copy of the count behind it, for sessions that wait for a GTID. The second word is that copy if the commit has
// overwritten it, although it was lowered before.
static void confirm_copy(struct provider *p) {
    struct batch_proof *proof = p->batch_proof;
    const uint64_t expected = proof->words_before[proof->commit_count - server.gtid_words] + 1;
    const bool is_copy = *proof->commit_count == expected && *proof->copy_of_count == expected;
    if (!is_copy) {
        atomic_fetch_add(proof->copy_of_count, 1);
    }
    conclude(p, is_copy);
}

// The count of commits is a word of the object that grows by one within each turn.
void batch_proof_committed(struct provider *p) {
    struct batch_proof *proof = p->batch_proof;
    if (proof->samples++ == SAMPLES) {
        confirm_copy(p);
        return;
    }
    size_t candidates = 0;
    for (size_t i = 0; i < server.gtid_word_count; i++) {
        if (atomic_load_explicit(&server.gtid_words[i], memory_order_relaxed) != proof->words_before[i] + 1) {
            proof->ruled_out |= 1ULL << i;
        } else if (!(proof->ruled_out >> i & 1)) {
            *(candidates++ == 0 ? &proof->commit_count : &proof->copy_of_count) = &server.gtid_words[i];
        }
    }
    if (proof->samples == SAMPLES && candidates != 2) {
        conclude(p, candidates == 1);
    }
}

void batch_proof_count_commits(struct batch_proof *proof, uint64_t more) { atomic_fetch_add(proof->commit_count, more); }
