// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The domain of the GTIDs that a server with wsrep_gtid_mode gives to write sets, the same on all servers.
#ifndef CARILLON_GTID_DOMAIN_H
#define CARILLON_GTID_DOMAIN_H

#include <stdbool.h>
#include <stdint.h>

struct provider;

// Has the server's GTIDs bear the configured domain, unless it knows another one.
void gtid_domain_settle(void);
// Has them bear the one that the engines had.
void gtid_domain_recovered(uint32_t domain);
// Has them bear the domain of the group, unless that is 0.
void gtid_domain_adopt(const struct provider *p, uint32_t group);
// 0: the server has no domain, or does not show it.
uint32_t gtid_domain(void);
// Whether the domain comes from the data or the group, and not only from the server's settings.
bool gtid_domain_is_certain(void);

#endif
