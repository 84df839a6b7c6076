// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "commit_tickets.h"

#include "base/protections.h"
#include "base/symbols.h"

#include <dlfcn.h>
#include <pthread.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>

enum { SESSION_BYTES_MAX = 256 << 10, CONTEXT_BYTES_MAX = 64 };

static struct {
    void *(*stages)(void);
    void (*note_entered)(void *stages, void *thread);
    void (*await_turn)(void *stages, THD *, bool notes_entered);
    void (*finish)(void *stages, THD *);
    void *(*manager)(void);
    uint64_t (*front)(const void *manager);
    uint64_t (*back)(const void *manager);
    void (*open_next)(void *manager, int options);
    void (*assign)(void *context);
    const bool *orders_commits;
} tickets;

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static size_t context_offset; // within a session; 0: there are no tickets

static bool bind_symbols(void) {
    return symbol_bind(&tickets.stages, SYMBOL_COMMIT_STAGES) && symbol_bind(&tickets.note_entered, SYMBOL_TICKET_NOTE_ENTERED) &&
           symbol_bind(&tickets.await_turn, SYMBOL_TICKET_AWAIT_TURN) && symbol_bind(&tickets.finish, SYMBOL_TICKET_FINISH) &&
           symbol_bind(&tickets.manager, SYMBOL_TICKET_MANAGER) && symbol_bind(&tickets.front, SYMBOL_TICKET_FRONT) &&
           symbol_bind(&tickets.back, SYMBOL_TICKET_BACK) && symbol_bind(&tickets.open_next, SYMBOL_TICKET_OPEN_NEXT) &&
           symbol_bind(&tickets.assign, SYMBOL_TICKET_ASSIGN) && symbol_bind(&tickets.orders_commits, SYMBOL_OPT_BINLOG_ORDER_COMMITS);
}

static bool is_in_program(const void *address) { return address && dladdr(address, &(Dl_info){0}) != 0; }

// With link-time optimisation the server does not export this table. But the word before its functions leads to the name of the class.
static bool is_table_of_context(const void *functions) {
    const struct type {
        const void *functions;
        const char *name;
    } *type = is_in_program(functions) ? ((const struct type *const *)functions)[-1] : NULL;
    return is_in_program(type) && is_in_program(type->name) && strstr(type->name, "Binlog_group_commit_ctx");
}

// The place differs between builds. For a session without a ticket the server only sets one flag of the ticket's context, so a blank
// stand-in shows where that is. The context then begins where the real session points to the functions of its class.
static size_t find_context(const THD *thread) {
    char *blank = calloc(1, SESSION_BYTES_MAX);
    if (!blank) {
        return 0;
    }
    tickets.note_entered(tickets.stages(), blank);
    const char *flag = memchr(blank, true, SESSION_BYTES_MAX);
    const size_t flag_offset = flag ? (size_t)(flag - blank) : 0;
    free(blank);
    for (size_t offset = flag_offset & ~(sizeof(void *) - 1); offset > 0 && flag_offset - offset < CONTEXT_BYTES_MAX;
         offset -= sizeof(void *)) {
        if (is_table_of_context(*(const void *const *)((const char *)thread + offset))) {
            return offset;
        }
    }
    return 0;
}

void commit_tickets_find(THD *thread) {
    context_offset = bind_symbols() ? find_context(thread) : 0;
    protection_set(PROTECTION_GROUP_COMMIT, context_offset > 0);
}

// The server gives a session the back ticket, and lets the sessions of the front ticket enter.
bool commit_tickets_take(THD *thread) {
    if (!context_offset) {
        return false;
    }
    void *manager = tickets.manager();
    pthread_mutex_lock(&lock);
    tickets.assign((char *)thread + context_offset);
    tickets.await_turn(tickets.stages(), thread, false);
    while (tickets.front(manager) != tickets.back(manager)) {
        sched_yield(); // the server's wait ends early for a killed session; the commit before it needs only some microseconds
    }
    tickets.open_next(manager, 0);
    pthread_mutex_unlock(&lock);
    return *tickets.orders_commits;
}

void commit_tickets_return(THD *thread) {
    if (context_offset) {
        tickets.finish(tickets.stages(), thread);
    }
}
