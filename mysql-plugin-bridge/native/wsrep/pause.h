// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Stopping the order, and waiting for it to go on.
#ifndef CARILLON_PAUSE_H
#define CARILLON_PAUSE_H

#include <stdbool.h>
#include <stdint.h>

struct provider;

// Stops the order at a seqno, which is returned: nothing behind it changes data until order_go_on(). Everything up to it is under way, and
// is to be waited for.
int64_t order_hold(struct provider *p);
void order_go_on(struct provider *p);
// Waits for the end of a pause that seqno is behind.
void order_await_turn(struct provider *p, int64_t seqno);
// Waits until the server has all that was committed before. It gives up without a primary view, after repl.causal_read_timeout, and if the
// client's statement is killed.
void pause_catch_up(struct provider *p);
// The same for a thread without a client. It waits a second at most.
bool pause_has_caught_up(struct provider *p);
// Waits only until the sidecar has told all that was ordered before. False: it has not within repl.causal_read_timeout.
bool pause_has_heard_all(struct provider *p);
// Whether a kill has ended such a wait of this thread since the last call.
bool pause_take_kill(void);

#endif
