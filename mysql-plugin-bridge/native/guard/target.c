// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "target.h"

#include "catalog.h"
#include "mariadb/charsets.h"
#include "server.h"
#include "sql/statement.h"

#include <ctype.h>
#include <stdio.h>

static void copy_name(char to[NAME_BYTES], const char *name, void *session) {
    snprintf(to, NAME_BYTES, "%s", name);
    const bool is_lowered = mariadb_is_on("lower_case_table_names", session);
    for (char *at = to; is_lowered && *at; at++) {
        *at = (char)(*at & 0x80 ? *at : tolower(*at));
    }
}

bool target_read(void *session, const struct statement *statement, struct target *target) {
    const char *current = mariadb.database(session)->at;
    struct text converted = {0};
    const struct statement in_utf8 = charsets_to_utf8(*statement, mariadb_client_charset(session), &converted);
    struct text names = {0};
    struct object_name first = {0};
    statement_add_tables(&in_utf8, current ? current : "", &names);
    const bool is_named = !converted.failed && names_next(&names, &first.database, &first.name);
    if (is_named) {
        copy_name(target->database, first.database, session);
        copy_name(target->name, first.name, session);
    }
    text_free(&names);
    text_free(&converted);
    return is_named;
}
