// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Sets of GTIDs as the server writes them: "uuid:1-5:7,\nuuid:1".
#ifndef CARILLON_MYSQL_GTIDS_H
#define CARILLON_MYSQL_GTIDS_H

#include "text.h"
#include "wsrep_abi.h"

enum { UUID_TEXT_BYTES = 37 };

void gtids_format_uuid(const wsrep_uuid_t *uuid, char text[UUID_TEXT_BYTES]);
bool gtids_parse_uuid(const char *text, wsrep_uuid_t *uuid);
// The end of the first range of `uuid`; WSREP_SEQNO_UNDEFINED: the set has none.
int64_t gtids_first_end(const char *set, const char *uuid);
// Adds all of the set that is not of `uuid`.
void gtids_add_others(const char *set, const char *uuid, struct text *others);

#endif
