// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The state directory of a sidecar that the server starts, and the link to it in the data directory.
#ifndef CARILLON_STATE_DIR_H
#define CARILLON_STATE_DIR_H

#include <stdbool.h>
#include <stddef.h>

struct provider;

bool state_dir_choose(struct provider *p, char *reason, size_t size);
// Once the sidecar has taken the state: makes the link, and keeps the server from listing it as a database.
void state_link_begin(struct provider *p);
// Snapshot scripts follow the link, so it is removed while one runs, and made again afterwards.
void state_link_hide(struct provider *p);
void state_link_hide_from(struct provider *p, const char *method);
void state_link_make(struct provider *p);

#endif
