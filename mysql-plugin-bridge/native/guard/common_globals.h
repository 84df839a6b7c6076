// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Some global settings go into what an applier computes from a write set, so all nodes need the same ones. The nodes tell each other
// theirs. While these differ, strict mode refuses what depends on them.
#ifndef CARILLON_GUARD_COMMON_GLOBALS_H
#define CARILLON_GUARD_COMMON_GLOBALS_H

#include "base/text.h"

#include <stdint.h>

enum common_global { GLOBAL_TIME_ZONE, GLOBAL_SYSTEM_TIME_ZONE, GLOBAL_PRECISION, GLOBAL_ROW_FORMAT, COMMON_GLOBALS };

// Call it with each report to the sidecar, once the server runs.
void common_globals_add_facts(struct text *facts);
// False for nearly all calls, and fast. True: common_globals_differ() must tell.
bool common_globals_may_differ(enum common_global global);
// Whether another node has another value. After a change on any node it first waits a moment, until all nodes have heard of that.
bool common_globals_differ(enum common_global global);
// For an applier. Gives the session the value on which the nodes have last agreed. After SET GLOBAL on this node, the other nodes go on
// writing with the former value until they hear of it.
void common_globals_give_agreed(void *session, enum common_global global);

#endif
