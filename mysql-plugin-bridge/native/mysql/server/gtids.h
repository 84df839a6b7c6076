// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Sets of GTIDs as the server writes them: "uuid:1-5:7,\nuuid:1".
#ifndef CARILLON_MYSQL_GTIDS_H
#define CARILLON_MYSQL_GTIDS_H

#include "base/text.h"
#include "base/uuid.h"

// The end of the first range of `uuid`; WSREP_SEQNO_UNDEFINED: the set has none.
int64_t gtids_first_end(const char *set, const char *uuid);
// Adds all of the set that is not of `uuid`.
void gtids_add_others(const char *set, const char *uuid, struct text *others);
// Adds all of the set that is of `uuid`.
void gtids_add_of(const char *set, const char *uuid, struct text *found);

#endif
