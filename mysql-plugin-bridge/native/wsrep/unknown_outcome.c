// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A client whose write may be committed or not. Any error that the server has for it reads as "failed, try again", and who does that writes
// twice; so its connection ends, which every client takes for an unknown outcome.
#include "unknown_outcome.h"

#include "base/provider.h"
#include "base/symbols.h"
#include "order/trx.h"

typedef void *current_thread(void);
typedef void disconnect_thread(void *thread);

// The server's own, as its KILL and its shutdown use them; NULL in a server that does not export both.
static disconnect_thread *find_disconnect(current_thread **current) {
    *(void **)current = symbol_address(SYMBOL_CURRENT_THD);
    disconnect_thread *disconnect = NULL;
    *(void **)&disconnect = symbol_address(SYMBOL_THD_DISCONNECT);
    return *current && (*current)() ? disconnect : NULL;
}

bool client_can_end(void) {
    current_thread *current;
    return has_plugin() || find_disconnect(&current) != NULL;
}

void client_end(void) {
    current_thread *current;
    disconnect_thread *disconnect = find_disconnect(&current);
    if (disconnect) {
        disconnect(current());
    }
}

wsrep_status_t client_outcome_unknown(struct provider *p, const struct trx *trx, uint32_t flags) {
    if (!(flags & (WSREP_FLAG_TRX_END | WSREP_FLAG_ISOLATION))) {
        return WSREP_TRX_FAIL; // a fragment commits nothing, whatever became of it: its transaction can be tried again
    }
    if (flags & WSREP_FLAG_ISOLATION) {
        provider_log(p, WSREP_LOG_WARN, "A statement of connection %llu was sent to all members, and it is not known whether they execute "
                     "it. The connection ends. If they did, this node executes it when it is back in the primary component",
                     (unsigned long long)trx->connection_id);
    } else {
        provider_log(p, WSREP_LOG_WARN, "Transaction %llu was sent, and it is not known whether the group committed it. Its connection "
                     "ends. If it was committed, this node applies it when it is back in the primary component",
                     (unsigned long long)trx->id);
    }
    client_end();
    return WSREP_WARNING;
}
