// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "login_abi.h"

#include "mysql/server/server.h"

#include <dlfcn.h>
#include <pthread.h>
#include <string.h>

struct login_server login_server;

static const struct {
    const char *name;
    void *slot;
} symbols[] = {
    {"_ZNK3THD19is_classic_protocolEv", &login_server.has_client_protocol},
    {"_Z10thd_get_fdP3THD", &login_server.socket_of},
    {"opt_skip_name_resolve", &login_server.skips_names},
    {"opt_require_secure_transport", &login_server.requires_secure_transport},
    {"my_localhost", &login_server.localhost},
    {"_Z14ip_to_hostnameP16sockaddr_storagePKcPPcPj", &login_server.resolve},
    {"_Z25reset_host_connect_errorsPKc", &login_server.forget_errors},
    {"_Z7my_freePv", &login_server.free},
    {"_ZN16Security_context18clear_active_rolesEv", &login_server.clear_roles},
};

static bool is_bound;

static void find_symbols(void) {
    for (size_t i = 0; i < sizeof symbols / sizeof *symbols; i++) {
        void *address = dlsym(RTLD_DEFAULT, symbols[i].name);
        if (!address) {
            server_log(WSREP_LOG_WARN, "No endpoint can log in at this server: this build of MySQL %s does not export %s",
                       server.version_text, symbols[i].name);
            return;
        }
        memcpy(symbols[i].slot, &address, sizeof address);
    }
    is_bound = true;
}

bool login_server_bind(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, find_symbols);
    return is_bound;
}
