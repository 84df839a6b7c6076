// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// SET GLOBAL wsrep_slave_threads ends although the provider has started appliers in the same moment.
#include "mariadb/server_threads.h"
#include "mock_server.h"

EXPORT pthread_mutex_t LOCK_wsrep_slave_threads = PTHREAD_MUTEX_INITIALIZER;
EXPORT long wsrep_slave_threads = 8;
EXPORT long wsrep_running_applier_threads;
EXPORT int wsrep_slave_count_change;

static int change_after_a_look(long running) {
    static long surplus;
    wsrep_running_applier_threads = running;
    server_dismiss_surplus_appliers(&surplus);
    return wsrep_slave_count_change;
}

int main(void) {
    CHECK(change_after_a_look(16) == 0);
    CHECK(change_after_a_look(16) == 0); // no statement waits
    wsrep_slave_count_change = 4;
    CHECK(change_after_a_look(6) == 4);
    CHECK(change_after_a_look(6) == 4);
    CHECK(change_after_a_look(9) == 4);
    CHECK(change_after_a_look(11) == 4); // they are still starting
    CHECK(change_after_a_look(11) == -3);
    puts("surplus appliers: ok");
    return 0;
}
