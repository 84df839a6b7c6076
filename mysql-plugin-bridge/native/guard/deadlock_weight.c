// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server adds a counter of each session to its weight, and increments that counter when the session is a victim. A stand-in that waits
// for itself shows where the counter is.
#include "deadlock_weight.h"

#include "base/protections.h"
#include "base/symbols.h"

#include <pthread.h>
#include <string.h>

enum { HEAVY = 1 << 30, UNWRITTEN = 0x55, CONTEXT_BYTES_MAX = 2048, WORDS = CONTEXT_BYTES_MAX / sizeof(void *) };
enum { COUNTERS = CONTEXT_BYTES_MAX / sizeof(unsigned) };

// The server's MDL_context, which is its record of a session's metadata locks.
union context {
    void *words[WORDS];
    unsigned counters[COUNTERS];
};

// What a session waits for. The search for a deadlock calls only one of its methods.
struct wait {
    bool (*const *methods)(struct wait *wait, void *search);
    union context *of;
};

static struct {
    unsigned *(*context_of)(void *session);
    void (*construct)(union context *context);
    void (*destroy)(union context *context);
    void (*find_deadlock)(union context *context);
    bool (*enter_node)(void *search, union context *context);
    bool (*inspect_edge)(void *search, union context *context);
    void (*leave_node)(void *search, union context *context);
} server;

static size_t counter_index; // 0: it is not known

static bool lead_back(struct wait *wait, void *search) {
    server.enter_node(search, wait->of);
    const bool is_deadlock = server.inspect_edge(search, wait->of);
    server.leave_node(search, wait->of);
    return is_deadlock;
}

// The constructor's last two pointers are empty, and one of them is what the session waits for. It leaves the counter alone.
static size_t find_counter(void) {
    union context blank;
    memset(&blank, UNWRITTEN, sizeof blank);
    union context context = blank;
    server.construct(&context);
    size_t end = WORDS;
    while (end > 2 && context.words[end - 1] == blank.words[0]) {
        end--;
    }
    if (!context.words[end - 2] && !context.words[end - 1]) {
        static bool (*const methods[])(struct wait *, void *) = {lead_back, lead_back, lead_back, lead_back};
        struct wait wait = {methods, &context};
        context.words[end - 2] = context.words[end - 1] = &wait;
        server.find_deadlock(&context);
        context.words[end - 2] = context.words[end - 1] = NULL;
    }
    server.destroy(&context);
    size_t found = COUNTERS - 1;
    while (found > 0 && context.counters[found] != blank.counters[0] + 1) {
        found--;
    }
    return found;
}

static void probe(void) {
    const bool is_bound = symbol_bind(&server.context_of, SYMBOL_THD_MDL_CONTEXT) &&
                          symbol_bind(&server.construct, SYMBOL_MDL_CONTEXT_CONSTRUCT) &&
                          symbol_bind(&server.destroy, SYMBOL_MDL_CONTEXT_DESTROY) &&
                          symbol_bind(&server.find_deadlock, SYMBOL_FIND_DEADLOCK) && symbol_bind(&server.enter_node, SYMBOL_ENTER_NODE) &&
                          symbol_bind(&server.inspect_edge, SYMBOL_INSPECT_EDGE) && symbol_bind(&server.leave_node, SYMBOL_LEAVE_NODE);
    counter_index = is_bound ? find_counter() : 0;
    if (!counter_index) {
        protection_turn_off(PROTECTION_LOCK_WAITS);
    }
}

static void set_counter(void *session, unsigned value) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, probe);
    if (counter_index > 0) {
        server.context_of(session)[counter_index] = value;
    }
}

void deadlock_weight_raise(void *session) { set_counter(session, HEAVY); }

void deadlock_weight_reset(void *session) { set_counter(session, 0); }
