// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The file shared-events, which tells the node's next start of which events the other nodes know that they are enabled.
#ifndef CARILLON_EVENT_MARK_H
#define CARILLON_EVENT_MARK_H

#include "base/provider.h"

#include <time.h>

#define EVENT_MARK_NONE ((time_t)0)
#define EVENT_MARK_ALL ((time_t)INT64_MAX)

// They know it of the events that were altered until the returned time. The server begins to apply at `position`.
time_t event_mark_read(const struct provider *p, const wsrep_gtid_t *position);
// Says whether they know it of all events now. Call it again and again while the node runs, since it may crash.
void event_mark_renew(struct provider *p, bool is_shared);
// They know it of all events, and the node has left.
void event_mark_close(struct provider *p);

#endif
