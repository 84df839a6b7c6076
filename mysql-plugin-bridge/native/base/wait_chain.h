// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Who waits for whom in a server that commits nothing. The check for stalls asks, and the server's lock watch answers from its own thread,
// since a question to a server that hangs may never return.
#ifndef CARILLON_WAIT_CHAIN_H
#define CARILLON_WAIT_CHAIN_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

struct provider;
struct text;

enum { WAIT_CHAIN_MAX = 32 };
enum session_role { SESSION_OF_SERVER, SESSION_OF_APPLIER, SESSION_OF_CLIENT };

struct chain_link {
    uint64_t connection;
    int waiter; // the index of the link that waits for this one; -1: this one has the turn
    bool waits; // for a lock of another session
    // From the server:
    enum session_role role;
    bool is_idle;
    bool is_ordered; // what it runs has a seqno, so it must not fail on this node alone
    bool runs_ddl;
    bool rolls_back;
    bool awaits_backup;
    char statement[64]; // without values
    char state[64];
};

// Each link comes after the one that waits for it.
struct wait_chain {
    int64_t seqno;
    int count;
    struct chain_link links[WAIT_CHAIN_MAX];
};

struct wait_question {
    int64_t seqno;           // that has the turn
    uint64_t connection;     // that works on it; 0: none is known
    uint64_t ddl_connection; // of a statement that write sets pass, and for which this one may have to wait; 0: there is none
    bool ends_clients;
};

// What a kind of server does for the answer.
struct wait_source {
    // Fills in the link. False: the server does not show its connection.
    bool (*describe)(void *context, struct chain_link *link);
    // Stores the connections that keep that one from a lock, and returns how many.
    int (*blockers)(void *context, uint64_t connection, uint64_t *found, int max);
    // As KILL does. False: it has got a seqno meanwhile, or has gone.
    bool (*end)(void *context, uint64_t connection);
    uint64_t (*applier_of)(int64_t seqno); // NULL: the question has the connections of appliers
};

struct wait_inquiry {
    pthread_mutex_t lock; // no other lock is taken under it
    bool is_asked;
    struct wait_question question;
    struct wait_chain answer;
};

void wait_inquiry_ask(struct wait_inquiry *inquiry, struct wait_question question);
// Copies the latest answer. It has no links unless it is about `seqno`.
void wait_inquiry_read(struct wait_inquiry *inquiry, int64_t seqno, struct wait_chain *chain);
// Returns at once if nobody has asked.
void wait_inquiry_answer(struct provider *p, const struct wait_source *source, void *context);

// Takes the first words of a statement, which hold no value, and notes whether it is DDL.
void chain_link_set_statement(struct chain_link *link, const char *words);
// A client whose end would help; 0: there is none.
uint64_t wait_chain_client(const struct wait_chain *chain);
// Whether all for whom the others wait run DDL or roll back, which ends by itself.
bool wait_chain_ends_in_work(const struct wait_chain *chain);
bool wait_chain_awaits_backup(const struct wait_chain *chain);
// Adds whole sentences.
void wait_chain_tell(const struct wait_chain *chain, struct text *text);

#endif
