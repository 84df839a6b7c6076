// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Makes MariaDB's NEXTVAL and SETVAL reserve their values in the cluster before they answer (docs/internals/sequences.md).
#ifndef CARILLON_SEQUENCES_H
#define CARILLON_SEQUENCES_H

struct provider;

// Does nothing in another server than MariaDB.
void sequences_start(struct provider *p);
void sequences_stop(const struct provider *p);

#endif
