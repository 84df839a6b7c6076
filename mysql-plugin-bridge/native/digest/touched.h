// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The objects whose definitions a statement may change, by its text. A name too many does no harm, since all nodes read the same text.
#ifndef CARILLON_DIGEST_TOUCHED_H
#define CARILLON_DIGEST_TOUCHED_H

#include "base/lexer.h"

enum object_kind {
    OBJECT_NONE,
    OBJECT_TABLE, // or a sequence
    OBJECT_VIEW,
    OBJECT_TRIGGER,
    OBJECT_ROUTINE,
    OBJECT_EVENT,
    OBJECT_DATABASE,
    OBJECT_ACCOUNT // or a role. Its user stands in the place of a database, and its host in that of a name
};

// In UTF-8, and without SET STATEMENT ... FOR.
struct ddl_text {
    struct statement statement;
    const char *database; // of its session
    const char *user;     // for CURRENT_USER
    const char *host;
};

// Adds names as statement.h has them, each one once. All objects of a statement are of one kind.
enum object_kind touched_objects(const struct ddl_text *ddl, struct text *names);
// Adds the account behind GRANT PROXY ON or REVOKE PROXY ON, and nothing for another statement.
void touched_add_proxied(const struct ddl_text *ddl, struct text *names);
// Whether it is ALTER TABLE. That table is the first of the names.
bool touched_table_is_altered(const struct statement *statement);

#endif
