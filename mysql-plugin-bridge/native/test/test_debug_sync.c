// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "base/debug_sync.h"
#include "mock_server.h"

#include <sched.h>
#include <string.h>

struct passer {
    struct debug_sync *sync;
    enum debug_sync_point at;
};

static void *pass(void *arg) {
    const struct passer *passer = arg;
    debug_sync(passer->sync, passer->at);
    return NULL;
}

static void await_waiters(struct debug_sync *sync, const char *wanted) {
    for (;;) {
        char *waiters = debug_sync_waiters(sync);
        const bool there = waiters && strcmp(waiters, wanted) == 0;
        free(waiters);
        if (there) {
            return;
        }
        sched_yield();
    }
}

static void off_and_not_to_be_seen_at_first(void) {
    struct debug_sync sync;
    CHECK(debug_sync_init(&sync));
    CHECK(!debug_sync_waiters(&sync));
    debug_sync(&sync, DEBUG_SYNC_ABORT_TRX_END);
    debug_sync_set(&sync, "gcs.fc_limit=16");
    debug_sync_set(&sync, "dbug=d,of_another_build");
    CHECK(!debug_sync_waiters(&sync));
    debug_sync_destroy(&sync);
}

static void whoever_comes_waits_for_the_signal(void) {
    struct debug_sync sync;
    CHECK(debug_sync_init(&sync));
    debug_sync_set(&sync, "dbug=d,commit_monitor_slave_enter_sync,abort_trx_end");
    await_waiters(&sync, "");
    debug_sync(&sync, DEBUG_SYNC_BEFORE_REPLICATE);
    struct passer passers[3] = {
        {&sync, DEBUG_SYNC_COMMIT_MONITOR_SLAVE_ENTER}, {&sync, DEBUG_SYNC_ABORT_TRX_END}, {&sync, DEBUG_SYNC_COMMIT_MONITOR_SLAVE_ENTER}};
    pthread_t threads[3];
    for (int i = 0; i < 3; i++) {
        CHECK(pthread_create(&threads[i], NULL, pass, &passers[i]) == 0);
    }
    await_waiters(&sync, "abort_trx_end commit_monitor_slave_enter_sync commit_monitor_slave_enter_sync");
    debug_sync_set(&sync, "signal=commit_monitor_slave_enter_sync");
    pthread_join(threads[0], NULL);
    pthread_join(threads[2], NULL);
    await_waiters(&sync, "abort_trx_end");
    debug_sync_set(&sync, "dbug="); // who waits goes on waiting
    debug_sync(&sync, DEBUG_SYNC_ABORT_TRX_END);
    await_waiters(&sync, "abort_trx_end");
    debug_sync_release(&sync);
    debug_sync_wait(&sync, DEBUG_SYNC_ABORT_TRX_END); // had seen it on, and comes too late for the signal
    pthread_join(threads[1], NULL);
    await_waiters(&sync, "");
    debug_sync_destroy(&sync);
}

int main(void) {
    off_and_not_to_be_seen_at_first();
    whoever_comes_waits_for_the_signal();
    puts("debug sync: ok");
    return 0;
}
