// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The lease with which `carillon alter` guards a table and drains a node.
#include "base/lease.h"
#include "mock_server.h"

#include <stdlib.h>

static const uint32_t WHOLE = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END;

#define SHOP_T " x73686f70 x74"

static wsrep_status_t request(struct node *n, const char *words) {
    char option[1024];
    snprintf(option, sizeof option, "carillon.hold=lease %s", words);
    return n->s.w.options_set(&n->s.w, option);
}

static struct lease *lease_of(struct node *n) { return provider_of(&n->s.w)->lease; }

static bool status_begins_with(struct node *n, const char *expected) {
    char *status = lease_status(lease_of(n));
    const bool does = status && strncmp(status, expected, strlen(expected)) == 0;
    free(status);
    return does;
}

static bool runs_ddl(struct node *n, wsrep_conn_id_t connection, const char *table) {
    const wsrep_key_t key = {(const wsrep_buf_t[]){{"shop", 4}, {table ? table : "", table ? strlen(table) : 0}}, table ? 2 : 1};
    wsrep_trx_meta_t meta;
    const bool runs = n->s.w.to_execute_start(&n->s.w, connection, &key, 1, &(wsrep_buf_t){"DDL", 3}, 1, WHOLE, &meta) == WSREP_OK;
    CHECK(!runs || n->s.w.to_execute_end(&n->s.w, connection, NULL) == WSREP_OK);
    return runs;
}

static struct node *synced_node(void) {
    struct node *n = node_begin("", 2);
    server_await_synced(&n->s, 1);
    return n;
}

static void a_lease_refuses_only_ddl_of_other_connections_on_its_table(void) {
    struct node *n = synced_node();
    CHECK(request(n, "0 7 60000 1 11 5" SHOP_T) == WSREP_OK);
    CHECK(!runs_ddl(n, 12, "t"));
    CHECK(runs_ddl(n, 11, "t") && runs_ddl(n, 12, "t2") && runs_ddl(n, 12, NULL));
    CHECK(request(n, "7 7 0 1 11 5" SHOP_T) == WSREP_OK && runs_ddl(n, 12, "t"));
    node_end(n);
}

static void an_unfinished_change_outlasts_the_lease_and_the_drain_does_not(void) {
    struct node *n = synced_node();
    CHECK(request(n, "0 7 60000 7 11 5" SHOP_T) == WSREP_OK && lease_is_held(lease_of(n), LEASE_DRAINS));
    CHECK(request(n, "7 7 0 7 11 5" SHOP_T) == WSREP_OK && !lease_is_held(lease_of(n), LEASE_DRAINS));
    CHECK(!runs_ddl(n, 11, "t") && status_begins_with(n, "7 0 7 5" SHOP_T));
    node_end(n);
}

static void a_lease_changes_hands_only_when_it_has_expired(void) {
    struct node *n = synced_node();
    CHECK(request(n, "0 7 60000 1 0 5" SHOP_T) == WSREP_OK);
    CHECK(request(n, "0 8 60000 1 0 5" SHOP_T) == WSREP_OK && request(n, "7 8 60000 1 0 5" SHOP_T) == WSREP_OK);
    CHECK(status_begins_with(n, "7 "));
    CHECK(request(n, "7 7 0 1 0 5" SHOP_T) == WSREP_OK && request(n, "7 8 0 0 0 0 x x") == WSREP_OK);
    CHECK(request(n, "7 7 60000 1 0 5" SHOP_T) == WSREP_OK && status_begins_with(n, "8 0 0 0 x x"));
    node_end(n);
}

static void malformed_requests_lease_nothing(void) {
    struct node *n = synced_node();
    char too_long[512] = "0 7 1 1 0 5 x74 x";
    memset(too_long + strlen(too_long), '7', 2 * (size_t)LEASE_NAME_BYTES);
    const char *const malformed[] = {"0 7", "0 0 1 1 0 5 x x", "0 7 60001 1 0 5 x x", "0 7 -1 1 0 5 x x", "0 7 1 1 0 5 x7 x",
                                     "0 7 1 1 0 5 x00 x", "0 7 1 1 0 5 x x x", "0 99999999999999999999 1 1 0 5 x x", too_long};
    for (size_t i = 0; i < sizeof malformed / sizeof *malformed; i++) {
        CHECK(request(n, malformed[i]) != WSREP_OK);
    }
    CHECK(!status_begins_with(n, ""));
    node_end(n);
}

int main(void) {
    a_lease_refuses_only_ddl_of_other_connections_on_its_table();
    an_unfinished_change_outlasts_the_lease_and_the_drain_does_not();
    a_lease_changes_hands_only_when_it_has_expired();
    malformed_requests_lease_nothing();
    puts("lease: ok");
    return 0;
}
