// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The rivals of a write set are the open transactions of clients that have written to its tables. InnoDB does not show an applier every
// lock of theirs: for a value that a cascade has put into the index of a virtual column, it reports a duplicate at once. So a failure
// beside a rival says nothing about the committed data.
#ifndef CARILLON_RIVALS_H
#define CARILLON_RIVALS_H

#include <stdbool.h>
#include <stddef.h>

struct event;
struct provider;
struct trx;

enum rivals { RIVALS_UNKNOWN, RIVALS_NONE, RIVALS_ROLLED_BACK, RIVALS_LINGER };

// The client's thread has added keys. Before that, the transaction's names had this length.
void rivals_note_keys(struct trx *trx, size_t known_names);
// A client of MySQL begins to write. The server does not tell which tables that will reach.
void rivals_note_write(void);
// Aborts the rivals, waits a moment for their rollbacks, and watches for new ones. All earlier write sets must be applied, so one applier
// watches at a time. On MySQL it only watches, and the applier locks the rivals out (mysql/apply/open_writers.h).
enum rivals rivals_abort(struct provider *p, const struct event *event);
// Whether a rival has written since then.
bool rivals_have_written(void);

#endif
