// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The table that the session's DDL creates or alters, by the name that the server uses.
#ifndef CARILLON_GUARD_TARGET_H
#define CARILLON_GUARD_TARGET_H

#include "base/lexer.h"
#include "write_set/binlog.h"

struct target {
    char database[NAME_BYTES];
    char name[NAME_BYTES];
};

// False: the statement names no table, or memory has run out.
bool target_read(void *session, const struct statement *statement, struct target *target);

#endif
