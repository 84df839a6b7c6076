// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Who is named in a stall, and who is ended.
#include "base/wait_chain.h"
#include "mock_server.h"
#include "wsrep/lifecycle.h"

#include <string.h>

enum { SESSIONS = 8, APPLIER = 1, TURN = 500 };

static struct session_double {
    struct chain_link link;
    uint64_t waits_for[2];
    bool is_ended;
} sessions[SESSIONS];

static bool describe(void *context, struct chain_link *link) {
    (void)context;
    struct chain_link known = sessions[link->connection].link;
    known.connection = link->connection;
    known.waiter = link->waiter;
    *link = known;
    return true;
}

static int blockers(void *context, uint64_t connection, uint64_t *found, int max) {
    (void)context;
    int count = 0;
    while (count < 2 && count < max && (found[count] = sessions[connection].waits_for[count])) {
        count++;
    }
    return count;
}

static bool end(void *context, uint64_t connection) {
    (void)context;
    return sessions[connection].is_ended = true;
}

// Returns a bit for each session that was ended.
static unsigned inquire(struct provider *p, bool ends_clients, struct wait_chain *chain) {
    static const struct wait_source source = {describe, blockers, end, NULL};
    wait_inquiry_ask(p->wait_inquiry, (struct wait_question){.seqno = TURN, .connection = APPLIER, .ends_clients = ends_clients});
    wait_inquiry_answer(p, &source, NULL);
    wait_inquiry_read(p->wait_inquiry, TURN, chain);
    unsigned ended = 0;
    for (int i = 0; i < SESSIONS; i++) {
        ended |= (unsigned)sessions[i].is_ended << i;
        sessions[i].is_ended = false;
    }
    return ended;
}

static void test_text(const struct wait_chain *chain) {
    struct text text = {0};
    wait_chain_tell(chain, &text);
    CHECK(strcmp(text.at, "Write set 500 is next, in connection 1 (an applier; Updating). Connection 1 waits for connection 2 (a client; "
                          "DELETE FROM t). Connection 2 waits for connection 3 (a client; idle).") == 0);
    text_free(&text);
}

int main(void) {
    struct provider *p = provider_create(&(struct wsrep_init_args){.options = ""});
    CHECK(p);
    struct wait_chain chain;
    sessions[APPLIER] = (struct session_double){.link = {.role = SESSION_OF_APPLIER, .state = "Updating"}, .waits_for = {2}};
    sessions[2] = (struct session_double){.link = {.role = SESSION_OF_CLIENT, .statement = "DELETE FROM t"}, .waits_for = {3}};
    sessions[3] = (struct session_double){.link = {.role = SESSION_OF_CLIENT, .is_idle = true}};
    CHECK(inquire(p, false, &chain) == 0 && wait_chain_client(&chain) == 3 && !wait_chain_ends_in_work(&chain));
    test_text(&chain);
    CHECK(inquire(p, true, &chain) == 1U << 3);

    sessions[3].link.is_ordered = true; // so the client between them must go
    CHECK(inquire(p, true, &chain) == 1U << 2);
    sessions[2].waits_for[0] = APPLIER; // a circle
    CHECK(inquire(p, true, &chain) == 1U << 2 && chain.count == 2 && !wait_chain_ends_in_work(&chain));
    sessions[APPLIER].link.awaits_backup = true;
    CHECK(inquire(p, true, &chain) == 0);
    sessions[APPLIER].link.awaits_backup = false;

    sessions[2] = (struct session_double){.link = {.role = SESSION_OF_CLIENT, .rolls_back = true}};
    CHECK(inquire(p, true, &chain) == 0 && wait_chain_ends_in_work(&chain));
    sessions[2].link = (struct chain_link){.role = SESSION_OF_SERVER};
    CHECK(inquire(p, true, &chain) == 0 && !wait_chain_ends_in_work(&chain));
    chain_link_set_statement(&sessions[2].link, "optimize table t");
    CHECK(inquire(p, false, &chain) == 0 && wait_chain_ends_in_work(&chain));

    sessions[2].link = (struct chain_link){.role = SESSION_OF_CLIENT};
    monitor_reset(&p->apply, TURN); // the write set has got its lock meanwhile
    CHECK(inquire(p, true, &chain) == 0);
    wait_inquiry_read(p->wait_inquiry, TURN + 1, &chain);
    CHECK(chain.count == 0);
    provider_destroy(p);
    puts("wait_chain: ok");
    return 0;
}
