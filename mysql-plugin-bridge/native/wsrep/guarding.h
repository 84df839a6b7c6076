// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the guard for MariaDB needs of transactions and of the order.
#ifndef CARILLON_WSREP_GUARDING_H
#define CARILLON_WSREP_GUARDING_H

struct provider;

void guarding_start(struct provider *p);

#endif
