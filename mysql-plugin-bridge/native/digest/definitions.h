// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Reads the definition of an object as the server has stored it, without what differs between healthy nodes.
#ifndef CARILLON_DIGEST_DEFINITIONS_H
#define CARILLON_DIGEST_DEFINITIONS_H

#include "outcome.h"
#include "server_reader.h"
#include "touched.h"

struct object {
    enum object_kind kind;
    const char *database;
    const char *name;
};

// Adds the text of SHOW CREATE TABLE.
enum presence definition_show_table(const struct server_reader *reader, struct object table, struct text *shown);
// `ddl` has touched the object. `shown` gets that text, if the object is a table.
struct definition definition_read(const struct server_reader *reader, const struct ddl_text *ddl, struct object object, struct text *shown);

#endif
