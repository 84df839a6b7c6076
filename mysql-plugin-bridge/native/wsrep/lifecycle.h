// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A provider from init() to free(), and its group from connect() to disconnect().
#ifndef CARILLON_LIFECYCLE_H
#define CARILLON_LIFECYCLE_H

struct provider;
struct wsrep_init_args;

// A provider without a session; NULL: memory ran out.
struct provider *provider_create(const struct wsrep_init_args *args);
void provider_destroy(struct provider *p);

#endif
