// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the guards of the other nodes say of their servers. Each has a line of words " name=value", which the sidecars pass on four times a
// second, outside of the order. Nodes without a guard, and those that have been silent for some seconds, have no line.
#ifndef CARILLON_GUARD_NODE_FACTS_H
#define CARILLON_GUARD_NODE_FACTS_H

#include "base/text.h"

#include <stdint.h>

// Replaces all lines.
void node_facts_hear(const char *lines, size_t length);
// Whether some other node says nothing with that name and value.
bool node_facts_lack(const char *name, const char *value);
// Adds the word by which a guard says that it is later than release 1.0.0.
void node_facts_add_level(struct text *facts);
// Whether some other node lacks that word.
bool node_facts_tell_of_first_release(void);
// Adds the values that other nodes have for that name, each with a zero behind it.
void node_facts_add_values(const char *name, struct text *values);
// Sleeps until new lines have come, at most until that time of now_ns().
void node_facts_await(int64_t deadline);

#endif
