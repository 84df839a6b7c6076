// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "login_abi.h"

#include "base/symbols.h"
#include "mysql/server/server.h"

#include <pthread.h>

struct login_server login_server;

static const struct {
    enum symbol symbol;
    void *slot;
} symbols[] = {
    {SYMBOL_IS_CLASSIC_PROTOCOL, &login_server.has_client_protocol},
    {SYMBOL_THD_GET_FD, &login_server.socket_of},
    {SYMBOL_OPT_SKIP_NAME_RESOLVE, &login_server.skips_names},
    {SYMBOL_OPT_REQUIRE_SECURE_TRANSPORT, &login_server.requires_secure_transport},
    {SYMBOL_MY_LOCALHOST, &login_server.localhost},
    {SYMBOL_IP_TO_HOSTNAME, &login_server.resolve},
    {SYMBOL_RESET_HOST_CONNECT_ERRORS, &login_server.forget_errors},
    {SYMBOL_MY_FREE, &login_server.free},
    {SYMBOL_CLEAR_ACTIVE_ROLES, &login_server.clear_roles},
};

static bool is_bound;

static void find_symbols(void) {
    for (size_t i = 0; i < sizeof symbols / sizeof *symbols; i++) {
        if (!symbol_bind(symbols[i].slot, symbols[i].symbol)) {
            server_log(WSREP_LOG_WARN, "No endpoint can log in at this server: this build of MySQL %s does not export %s",
                       server.version_text, symbol_names(symbols[i].symbol));
            return;
        }
    }
    is_bound = true;
}

bool login_server_bind(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, find_symbols);
    return is_bound;
}
