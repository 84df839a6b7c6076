// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Rules for the events of a transaction, when it is about to be sent.
#ifndef CARILLON_GUARD_COMMIT_RULES_H
#define CARILLON_GUARD_COMMIT_RULES_H

#include "base/provider.h"

struct row_time_zone;
struct write_set;

// False: the client has the reason, or for a fragment the log has it.
bool commit_rules_admit(const struct provider *p, void *session, const struct write_set *ws, const struct row_time_zone *zone,
                        uint32_t flags);

#endif
