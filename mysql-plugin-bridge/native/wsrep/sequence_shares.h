// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// How many values of a sequence this node reserves at once. A reservation drops the cache of every other node, so nodes that draw in turn
// would waste a whole cache for each value. After another node's reservation the share is one value, and each own one doubles it.
#ifndef CARILLON_SEQUENCE_SHARES_H
#define CARILLON_SEQUENCE_SHARES_H

#include "mariadb/sequence_table.h"

// The caller limits it to the sequence's cache size.
uint64_t sequence_share_size(const struct sequence *sequence);
// Whether another node may have a cache.
bool sequence_share_may_be_elsewhere(const struct sequence *sequence);
void sequence_share_note_reservation(const struct sequence *sequence, bool is_own);
// DDL has dropped the caches of all nodes.
void sequence_share_begin_anew(const struct sequence *sequence);

#endif
