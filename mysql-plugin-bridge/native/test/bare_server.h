// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A server that does nothing: what the provider itself costs, and what it leaves behind.
#ifndef CARILLON_BARE_SERVER_H
#define CARILLON_BARE_SERVER_H

#include "base/provider.h"

enum { BARE_APPLIERS = 4 };

struct bare {
    wsrep_t w;
    char data_dir[200];
    char options[400];
    _Atomic bool synced;
    pthread_t appliers[BARE_APPLIERS];
};

// Says what failed, and aborts.
void must(bool ok, const char *what);

// Place: DIRECTORY:PORT of its sidecar, as test/with-sidecars gives it; cut in two, and the port is returned.
const char *bare_init(struct bare *s, int number, char *place);
// Returns when it is synced.
void bare_connect(struct bare *s, const char *url, bool bootstrap);
void bare_disconnect(struct bare *s);
// What is called in the order of the verdicts, as by servers from 12.1 on; NULL: nothing.
extern const wsrep_seq_cb_t *bare_sequence;
void bare_commit(struct bare *s, uint64_t connection, uint64_t trx, uint64_t row, const wsrep_buf_t *data);

#endif
