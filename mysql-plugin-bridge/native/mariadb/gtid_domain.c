// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "gtid_domain.h"

#include "base/provider.h"
#include "base/symbols.h"

static _Atomic bool is_guess; // from the settings, which may differ between servers

// The object begins with the domain; a server that does not export it is left alone.
static uint32_t *domain_of_server(void) { return symbol_address(SYMBOL_WSREP_GTID_SERVER); }

void gtid_domain_recovered(uint32_t recovered) {
    uint32_t *domain = domain_of_server();
    if (domain && recovered != 0) {
        *domain = recovered;
    }
}

// The server learns it from a snapshot's script, and from the position that systemd's unit recovers before a start. Where it has
// neither, since it only lacked some write sets, they would get domain 0 here and another one elsewhere (MDEV-32740). So the setting
// counts, until the group says what it has.
void gtid_domain_settle(void) {
    uint32_t *domain = domain_of_server();
    const uint32_t *setting = symbol_address(SYMBOL_WSREP_GTID_DOMAIN_ID);
    if (domain && setting && *domain == 0) {
        *domain = *setting;
        atomic_store(&is_guess, true);
    }
}

void gtid_domain_adopt(const struct provider *p, uint32_t group) {
    uint32_t *domain = domain_of_server();
    if (domain && group != 0) {
        if (*domain != group) {
            provider_log(p, WSREP_LOG_INFO, "GTIDs of write sets have the group's domain %u, not %u", group, *domain);
            *domain = group;
        }
        uint32_t *setting = symbol_address(SYMBOL_WSREP_GTID_DOMAIN_ID);
        if (setting) {
            *setting = group; // what SHOW VARIABLES says, as after a snapshot
        }
        atomic_store(&is_guess, false);
    }
}

uint32_t gtid_domain(void) {
    const uint32_t *domain = domain_of_server();
    return domain ? *domain : 0;
}

bool gtid_domain_is_certain(void) { return gtid_domain() != 0 && !atomic_load(&is_guess); }
