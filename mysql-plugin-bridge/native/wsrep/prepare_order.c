// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "prepare_order.h"

#include "base/park.h"
#include "base/protections.h"
#include "base/provider.h"
#include "mariadb/commit_settings.h"
#include "mariadb/vtable.h"
#include "order/event.h"
#include "order/trx.h"

static int (*commit_of_server)(void *applier, const void *handle, const void *meta);

static _Thread_local struct {
    struct provider *p;
    struct remote *remote;
} followed;

// Tests that hold threads at Galera's points expect the others to arrive at theirs.
bool prepare_order_is_needed(struct provider *p) {
    return server_has_binlog() && !server_forces_redo() && !debug_sync_holds_appliers(&p->debug_sync);
}

// The server calls the provider only after an applier's prepare, so this stands in for the function that prepares and commits.
static int commit_in_order(void *applier, const void *handle, const void *meta) {
    struct remote *remote = followed.remote;
    if (remote && !remote->arrived_at && remote->event->flags & WSREP_FLAG_TRX_END) {
        remote->applied_at = now_ns();
        if (prepare_order_is_needed(followed.p)) {
            monitor_wait(&followed.p->commit, &(struct waiter){0}, remote->seqno - 1, PARK_FOREVER);
        }
    }
    return commit_of_server(applier, handle, meta);
}

static void stand_in(void) {
    if (server_has_binlog() && !(symbol_bind(&commit_of_server, SYMBOL_APPLIER_COMMIT) &&
                                 vtable_replace(SYMBOL_APPLIER_VTABLE, SYMBOL_APPLIER_COMMIT, (void *)commit_in_order))) {
        protection_turn_off(PROTECTION_PREPARE_ORDER);
    }
}

void prepare_order_init(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, stand_in);
}

void prepare_order_follow(struct provider *p, struct remote *remote) {
    followed.p = p;
    followed.remote = remote;
}
