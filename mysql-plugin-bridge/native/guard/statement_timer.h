// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// max_statement_time interrupts a statement on one node, while the other nodes finish it. So it must not count for what has its place in
// the order.
#ifndef CARILLON_GUARD_STATEMENT_TIMER_H
#define CARILLON_GUARD_STATEMENT_TIMER_H

// For the rest of a client's statement.
void statement_timer_stop(void *session);
// For good. The server starts an applier's timer anew for each event.
void statement_timer_disable(void *session);

#endif
