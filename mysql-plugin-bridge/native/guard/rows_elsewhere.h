// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Each node has its own rows in a table whose engine is not replicated. A guard asks the others whether theirs are as its own, by way of
// the nodes' facts.
#ifndef CARILLON_GUARD_ROWS_ELSEWHERE_H
#define CARILLON_GUARD_ROWS_ELSEWHERE_H

#include "catalog.h"

// These two are true also if a node does not answer in time. They take about half a second, and the second one reads the table.
bool rows_elsewhere_may_exist(struct object_name table);
bool rows_elsewhere_may_differ(struct object_name table);
// This node's question, and its answers to those of the others.
void rows_elsewhere_add_facts(struct text *facts);
// Waits for an answer that is being computed.
void rows_elsewhere_stop(void);

#endif
