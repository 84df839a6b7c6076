// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A server's domain of GTIDs, where only its settings have one. This program exports what a server does.
#include "base/frames.h"
#include "mariadb/gtid_domain.h"
#include "mock_server.h"

#include <sched.h>

struct gtid_server {
    uint32_t domain_id;
    uint32_t server_id;
};

EXPORT struct gtid_server wsrep_gtid_server;
EXPORT uint32_t wsrep_gtid_domain_id;
struct gtid_server wsrep_gtid_server = {.domain_id = 0, .server_id = 7};
uint32_t wsrep_gtid_domain_id = 100;

static bool told(struct fake *f, uint32_t domain, uint8_t is_sure) {
    pthread_mutex_lock(&f->lock);
    const bool is = f->server[0] == 4 && get_u32(f->server + 1) == domain && f->server[5] == is_sure;
    pthread_mutex_unlock(&f->lock);
    return is;
}

// What the settings have is a guess, which the group may correct; a sidecar that comes later hears what became of it.
static void the_group_decides(void) {
    struct node *n = calloc(1, sizeof *n);
    fake_start(&n->f);
    wsrep_gtid_server.domain_id = 0;
    wsrep_gtid_domain_id = 200;
    server_start(&n->s, &n->f, "");
    server_connect(&n->s);
    server_receive(&n->s, 1);
    server_await_synced(&n->s, 1);
    CHECK(told(&n->f, 200, 0));
    uint8_t domain[4];
    put_u32(domain, 100);
    fake_event(&n->f, FRAME_GTID_DOMAIN, domain, sizeof domain);
    fake_event(&n->f, FRAME_SYNCED, NULL, 0);
    server_await_synced(&n->s, 2);
    CHECK(wsrep_gtid_server.domain_id == 100 && wsrep_gtid_server.server_id == 7 && wsrep_gtid_domain_id == 100);
    fake_drop(&n->f, true);
    fake_await_sessions(&n->f, 2);
    while (!told(&n->f, 100, 1)) {
        sched_yield();
    }
    node_end(n);
}

int main(void) {
    gtid_domain_settle();
    CHECK(wsrep_gtid_server.domain_id == 100 && wsrep_gtid_server.server_id == 7);
    wsrep_gtid_domain_id = 200; // what came with a snapshot stays
    gtid_domain_settle();
    CHECK(wsrep_gtid_server.domain_id == 100);
    the_group_decides();
    printf("gtid_domain: ok\n");
    return 0;
}
