// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The sidecar as a child of the server. With carillon.sidecar=unix:/path somebody else runs it, and there is only the path.
#ifndef CARILLON_CHILD_H
#define CARILLON_CHILD_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct provider;

bool child_prepare(struct provider *p, char *reason, size_t size);
bool child_spawn(struct provider *p, char *reason, size_t size);
// True if it ended (and is reaped now); `status` as of waitpid.
bool child_ended(struct provider *p, int *status);
void child_stop(struct provider *p);
// It hung, so its connection was given up `since` ago, by which it would have ended. It is killed, so that another can be started.
void child_end_hanging(struct provider *p, int64_t since);
void child_cleanup(struct provider *p);

#endif
