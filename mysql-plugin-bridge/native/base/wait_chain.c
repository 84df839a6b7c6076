// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "wait_chain.h"

#include "provider.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

enum { LINKS_TOLD_MAX = 4 };

void wait_inquiry_ask(struct wait_inquiry *inquiry, struct wait_question question) {
    pthread_mutex_lock(&inquiry->lock);
    question.ends_clients |= inquiry->is_asked && inquiry->question.seqno == question.seqno && inquiry->question.ends_clients;
    inquiry->question = question;
    inquiry->is_asked = true;
    pthread_mutex_unlock(&inquiry->lock);
}

void wait_inquiry_read(struct wait_inquiry *inquiry, int64_t seqno, struct wait_chain *chain) {
    pthread_mutex_lock(&inquiry->lock);
    *chain = inquiry->answer;
    pthread_mutex_unlock(&inquiry->lock);
    chain->count = chain->seqno == seqno ? chain->count : 0;
}

void chain_link_set_statement(struct chain_link *link, const char *words) {
    static const char *const verbs[] = {"ALTER", "ANALYZE", "CHECK", "CREATE", "DROP", "OPTIMIZE", "RENAME", "REPAIR", "TRUNCATE"};
    snprintf(link->statement, sizeof link->statement, "%s", words);
    for (size_t i = 0; i < sizeof verbs / sizeof *verbs; i++) {
        link->runs_ddl |= strncasecmp(words, verbs[i], strlen(verbs[i])) == 0;
    }
}

static void add(struct wait_chain *chain, int waiter, uint64_t connection, const struct wait_source *source, void *context) {
    for (int i = 0; i < chain->count; i++) {
        if (chain->links[i].connection == connection) {
            return;
        }
    }
    if (connection && chain->count < WAIT_CHAIN_MAX) {
        chain->links[chain->count] = (struct chain_link){.connection = connection, .waiter = waiter};
        chain->count += source->describe(context, &chain->links[chain->count]);
    }
}

static void follow(struct wait_chain *chain, const struct wait_question *question, const struct wait_source *source, void *context) {
    const uint64_t first = question->connection || !source->applier_of ? question->connection : source->applier_of(question->seqno);
    add(chain, -1, first, source, context);
    for (int i = 0; i < chain->count; i++) {
        uint64_t blockers[WAIT_CHAIN_MAX];
        int count = source->blockers(context, chain->links[i].connection, blockers, WAIT_CHAIN_MAX);
        if (i == 0 && count == 0 && question->ddl_connection) {
            blockers[count++] = question->ddl_connection;
        }
        chain->links[i].waits = count > 0;
        for (int j = 0; j < count; j++) {
            add(chain, i, blockers[j], source, context);
        }
    }
}

static bool can_be_ended(const struct chain_link *link) {
    return link->waiter >= 0 && link->role == SESSION_OF_CLIENT && !link->is_ordered && !link->rolls_back;
}

// A client that only waits is spared as long as one that waits for nobody can be ended.
static bool is_to_end(const struct wait_chain *chain, const struct chain_link *link) {
    bool has_better = false;
    for (int i = 0; link->waits && i < chain->count; i++) {
        has_better |= can_be_ended(&chain->links[i]) && !chain->links[i].waits;
    }
    return can_be_ended(link) && !has_better;
}

uint64_t wait_chain_client(const struct wait_chain *chain) {
    for (int i = 0; i < chain->count; i++) {
        if (is_to_end(chain, &chain->links[i])) {
            return chain->links[i].connection;
        }
    }
    return 0;
}

bool wait_chain_ends_in_work(const struct wait_chain *chain) {
    bool works = false;
    for (int i = 0; i < chain->count; i++) {
        const struct chain_link *link = &chain->links[i];
        if (!link->waits && !link->runs_ddl && !link->rolls_back) {
            return false;
        }
        works |= !link->waits;
    }
    return works;
}

bool wait_chain_awaits_backup(const struct wait_chain *chain) { return chain->count > 0 && chain->links[0].awaits_backup; }

static void tell_link(const struct chain_link *link, struct text *text) {
    static const char *const roles[] = {[SESSION_OF_SERVER] = "a thread of the server", [SESSION_OF_APPLIER] = "an applier",
                                        [SESSION_OF_CLIENT] = "a client"};
    text_format(text, "connection %llu (%s", (unsigned long long)link->connection, roles[link->role]);
    const char *const details[] = {link->rolls_back ? "rolling back" : link->is_idle ? "idle" : link->statement, link->state};
    for (size_t i = 0; i < sizeof details / sizeof *details; i++) {
        text_format(text, "%s%s", *details[i] ? "; " : "", details[i]);
    }
    text_format(text, ")");
}

void wait_chain_tell(const struct wait_chain *chain, struct text *text) {
    for (int i = 0; i < chain->count && i < LINKS_TOLD_MAX; i++) {
        const struct chain_link *link = &chain->links[i];
        if (link->waiter < 0) {
            text_format(text, "Write set %lld is next, in ", (long long)chain->seqno);
        } else {
            text_format(text, " Connection %llu waits for ", (unsigned long long)chain->links[link->waiter].connection);
        }
        tell_link(link, text);
        text_format(text, ".");
    }
    if (chain->count > LINKS_TOLD_MAX) {
        text_format(text, " %d more connections are in the way.", chain->count - LINKS_TOLD_MAX);
    }
}

static void end_clients(struct provider *p, const struct wait_chain *chain, const struct wait_source *source, void *context) {
    for (int i = 0; i < chain->count && monitor_reached(&p->apply) < chain->seqno; i++) {
        const struct chain_link *link = &chain->links[i];
        if (is_to_end(chain, link) && source->end(context, link->connection)) {
            provider_log(p, WSREP_LOG_WARN, "Stall: connection %llu (%s) is ended, because it keeps write set %lld waiting",
                         (unsigned long long)link->connection, link->is_idle ? "idle" : link->statement, (long long)chain->seqno);
        }
    }
}

void wait_inquiry_answer(struct provider *p, const struct wait_source *source, void *context) {
    struct wait_inquiry *inquiry = p->wait_inquiry;
    pthread_mutex_lock(&inquiry->lock);
    const bool is_asked = inquiry->is_asked;
    const struct wait_question question = inquiry->question;
    inquiry->is_asked = false;
    pthread_mutex_unlock(&inquiry->lock);
    if (!is_asked) {
        return;
    }
    struct wait_chain chain = {.seqno = question.seqno};
    follow(&chain, &question, source, context);
    if (question.ends_clients && !wait_chain_awaits_backup(&chain)) {
        end_clients(p, &chain, source, context);
    }
    pthread_mutex_lock(&inquiry->lock);
    inquiry->answer = chain;
    pthread_mutex_unlock(&inquiry->lock);
}
