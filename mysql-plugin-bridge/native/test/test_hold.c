// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The hold with which `carillon check` keeps a server at one seqno.
#include "base/frames.h"
#include "base/park.h"
#include "mock_server.h"

static const uint32_t WHOLE = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END;

static wsrep_status_t request(struct node *n, const char *words) {
    char option[80];
    snprintf(option, sizeof option, "carillon.hold=%s", words);
    return n->s.w.options_set(&n->s.w, option);
}

static bool status_is(struct node *n, const char *expected) {
    struct wsrep_stats_var *variables = n->s.w.stats_get(&n->s.w);
    const struct wsrep_stats_var *variable = variables;
    while (variable->name && strcmp(variable->name, "hold") != 0) {
        variable++;
    }
    const bool is_same = strcmp(variable->name ? variable->value._string : "", expected) == 0;
    n->s.w.stats_free(&n->s.w, variables);
    return is_same;
}

// Whether the server commits `seqno` within the time.
static bool commits(struct node *n, int64_t seqno, int64_t patience) {
    return monitor_wait(&provider_of(&n->s.w)->apply, &(struct waiter){0}, seqno, now_ns() + patience) == MONITOR_ENTERED;
}

static struct node *synced_node(void) {
    struct node *n = node_begin("", 2);
    server_await_synced(&n->s, 1);
    return n;
}

static void *write_row(void *server) {
    trx_write(server, 9, "row");
    return NULL;
}

static void appliers_and_clients_go_as_far_as_the_hold_moves(void) {
    struct node *n = synced_node();
    CHECK(status_is(n, ""));
    CHECK(request(n, "begin 7 10000") == WSREP_OK && status_is(n, "7 held 101"));
    fake_write_set(&n->f, 101, WHOLE, true, 1, "a", 1);
    pthread_t client;
    pthread_create(&client, NULL, write_row, &n->s);
    fake_await_count(&n->f, FRAME_CERTIFY, 1);
    CHECK(!commits(n, 102, 50 * MS));
    CHECK(request(n, "move 7 102") == WSREP_OK && commits(n, 102, 5 * SECOND) && !commits(n, 103, 50 * MS));
    CHECK(request(n, "end 7") == WSREP_OK && commits(n, 103, 5 * SECOND) && status_is(n, "7 ended 102"));
    pthread_join(client, NULL);
    node_end(n);
}

static void a_hold_that_nobody_ends_is_broken_at_its_deadline(void) {
    struct node *n = synced_node();
    CHECK(request(n, "begin 7 20") == WSREP_OK);
    fake_write_set(&n->f, 101, WHOLE, true, 1, "a", 1);
    CHECK(commits(n, 102, 5 * SECOND));
    CHECK(request(n, "move 7 102") == WSREP_OK && request(n, "end 7") == WSREP_OK && status_is(n, "7 broken 101"));
    node_end(n);
}

static void a_hold_belongs_to_one_client_until_its_deadline(void) {
    struct node *n = synced_node();
    CHECK(request(n, "begin 6 0") == WSREP_OK && request(n, "begin 7 10000") == WSREP_OK);
    CHECK(request(n, "begin 8 10000") == WSREP_OK && request(n, "move 8 200") == WSREP_OK && request(n, "end 8") == WSREP_OK);
    CHECK(request(n, "move 7 100") == WSREP_OK && status_is(n, "7 held 101"));
    CHECK(request(n, "end 7") == WSREP_OK);
    node_end(n);
}

static void malformed_requests_hold_nothing(void) {
    struct node *n = synced_node();
    const char *const malformed[] = {"", "begin", "begin 1", "begin 1 10001", "begin 1 -1", "begin 1 5 5", "end 99999999999999999999"};
    for (size_t i = 0; i < sizeof malformed / sizeof *malformed; i++) {
        CHECK(request(n, malformed[i]) != WSREP_OK);
    }
    CHECK(request(n, "begin 1 5; debug=yes") != WSREP_OK); // the other option would be lost
    CHECK(status_is(n, ""));
    node_end(n);
}

int main(void) {
    appliers_and_clients_go_as_far_as_the_hold_moves();
    a_hold_that_nobody_ends_is_broken_at_its_deadline();
    a_hold_belongs_to_one_client_until_its_deadline();
    malformed_requests_hold_nothing();
    puts("hold: ok");
    return 0;
}
