// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Tells the other nodes of an event's status where no client's statement has done so. It sends ALTER EVENT as a client would.
#ifndef CARILLON_EVENT_STATUS_H
#define CARILLON_EVENT_STATUS_H

#include "base/provider.h"
#include "digest/server_reader.h"

#include <time.h>

// Runs `work` in another thread, with a session whose statements are replicated. False: there is no session.
bool event_status_in_session(client_work *work, void *context);
// For each event that is enabled on this node, and was made or altered after that time. False: the log has the error.
bool event_status_repeat_enabled(struct provider *p, time_t altered_after);
// For each event whose last run this node has begun. The server disables it on its own node only, so the next writer would run it again.
void event_status_repeat_completed(struct provider *p);
// Disables or drops each event that has no run left, although no node has made its last one. A scheduler that starts with such an event
// loses the order of its queue: it can sleep through the runs of other events, and run this one once more.
void event_status_complete_ended(struct provider *p);

#endif
