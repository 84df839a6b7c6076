// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Keeps a server from starting with a position that its data does not have.
#ifndef CARILLON_SAVED_STATE_H
#define CARILLON_SAVED_STATE_H

#include "base/wsrep_abi.h"

struct provider;

// Takes the history out of grastate.dat, so that the next start asks for a snapshot. The sidecar puts it back.
void saved_state_doubt(struct provider *p);
// The server is about to write `seqno` as its position, although it lacks write sets up to that one. Any later position will be true.
void saved_state_note_false_position(struct provider *p, int64_t seqno);
// At the start: whether `position` is one of those.
bool saved_state_is_false_position(struct provider *p, const wsrep_gtid_t *position);
// The start has dealt with them.
void saved_state_forget_false_positions(struct provider *p);

#endif
