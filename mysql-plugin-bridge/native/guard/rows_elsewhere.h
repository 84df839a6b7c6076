// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Each node has its own rows in a table whose engine is not replicated. Before such a table becomes one of InnoDB, the origin asks the
// other nodes whether theirs is empty. The question and the answers are among the facts of the nodes.
#ifndef CARILLON_GUARD_ROWS_ELSEWHERE_H
#define CARILLON_GUARD_ROWS_ELSEWHERE_H

#include "catalog.h"

// Takes up to a second. True, after some seconds, if another node has rows in the table or gives no answer.
bool rows_elsewhere_may_exist(struct object_name table);
// Adds this node's question, and its answers to those of other nodes.
void rows_elsewhere_add_facts(struct text *facts);

#endif
