// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Tells the sidecar how far the server is: docs/internals/formats.md, PROGRESS.
#ifndef CARILLON_PROGRESS_H
#define CARILLON_PROGRESS_H

#include <stdbool.h>
#include <stdint.h>

struct provider;

// Tells how far this node is where that is worth a frame. Never blocks.
void session_progress(struct provider *p, bool always);
// Something was released, or somebody begins to wait for that: tells it at once where it is enough. Never blocks.
void session_released(struct provider *p);
// Up to where the server has everything. For a sidecar that has not heard of an open DDL statement, that is before the statement.
int64_t progress_released(struct provider *p, bool has_heard_of_ddl);

#endif
