// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "observer_locks.h"

#include "base/symbols.h"
#include "server.h"

void observer_locks_optimize(void) {
    bool *is_optimized = symbol_address(SYMBOL_OPTIMIZES_FOR_STATIC_PLUGINS);
    void (*acquire)(void);
    void (*update)(void);
    void (*release)(void);
    if (!is_optimized || !symbol_bind(&acquire, SYMBOL_DELEGATES_ACQUIRE_LOCKS) ||
        !symbol_bind(&update, SYMBOL_DELEGATES_UPDATE_LOCK_TYPE) || !symbol_bind(&release, SYMBOL_DELEGATES_RELEASE_LOCKS)) {
        server_log(WSREP_LOG_INFO, "The plugin cannot turn on " OBSERVER_LOCKS_VARIABLE " in this build of the server. Set that option in "
                   "my.cnf, or many concurrent clients will be slower");
        return;
    }
    acquire();
    *is_optimized = true;
    update();
    release();
}
