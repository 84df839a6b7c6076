// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Tells the sidecar what the server is and what it can do: docs/internals/formats.md, SERVER.
#ifndef CARILLON_SERVER_FRAME_H
#define CARILLON_SERVER_FRAME_H

#include <stdbool.h>

struct provider;

// Tells the sidecar again, as the domain of the GTIDs may have changed.
void describe_again(struct provider *p);
// Under write_lock: says what the server can, to a sidecar that takes it. False: the connection broke.
bool describe_server(struct provider *p, int fd);

#endif
