// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server checks some privileges only after it has sent the statement. The origin then denies it, but the appliers have all privileges
// and run it. So any account could give itself a role on the other nodes. These checks are made here before the statement is sent.
#ifndef CARILLON_GUARD_LATE_PRIVILEGES_H
#define CARILLON_GUARD_LATE_PRIVILEGES_H

#include "statement_rules.h"

// NULL, or the reason for a refusal.
const char *late_privileges_missing(const struct proposal *proposal);

#endif
