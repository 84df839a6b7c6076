// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The beginning and the end of a session, with the threads that belong to it.
#ifndef CARILLON_SESSION_SETUP_H
#define CARILLON_SESSION_SETUP_H

#include "base/wsrep_abi.h"

struct provider;

// All that a connection needs, but nobody who makes it.
bool session_prepare(struct provider *p, char *reason, size_t reason_size);
wsrep_status_t session_start(struct provider *p);
void session_stop(struct provider *p);

#endif
