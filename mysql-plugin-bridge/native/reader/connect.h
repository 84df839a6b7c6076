// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// One thread keeps the connection to the sidecar: starts the sidecar, connects, greets, reads; and again when it is lost.
#ifndef CARILLON_CONNECT_H
#define CARILLON_CONNECT_H

struct provider;

void *session_main(void *provider);
// Closes the connection.
void session_went_down(struct provider *p, int fd);

#endif
