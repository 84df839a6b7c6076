// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Services that the server offers to its provider, or asks of it, before init().
#ifndef CARILLON_SERVICES_H
#define CARILLON_SERVICES_H

#include <stdbool.h>

struct provider;

// What the server's allow list says; true if it has none.
bool allowlist_admits(const struct provider *p, const char *ip);
// For the server's wsrep_status_file.
void services_report_eviction(void);

#endif
