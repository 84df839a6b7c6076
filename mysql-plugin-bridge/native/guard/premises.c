// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "premises.h"

#include "current_database.h"
#include "notes.h"
#include "table_facts.h"

#include <string.h>

void premises_add_collation(void *session, struct text *notes) {
    const char *collation = current_database_collation(session);
    if (*collation) {
        notes_add_name(notes, "needs_collation", collation, strlen(collation));
    }
}

void premises_add_table(const wsrep_key_t *keys, size_t count, struct text *notes) {
    for (const wsrep_key_t *key = keys; key < keys + count; key++) {
        if (key->key_parts_num > 1 && key->key_parts[1].len > 0) {
            notes_add_name(notes, "needs_table_in", key->key_parts[0].ptr, key->key_parts[0].len);
            notes_add_name(notes, "needs_table", key->key_parts[1].ptr, key->key_parts[1].len);
            return;
        }
    }
}

bool premises_are_broken(const struct query_event *found) {
    char collation[NAME_BYTES];
    char database[NAME_BYTES];
    char name[NAME_BYTES];
    return (notes_read_name(found, "needs_collation", collation) && database_has_other_collation(found->query.database, collation)) ||
           (notes_read_name(found, "needs_table_in", database) && notes_read_name(found, "needs_table", name) &&
            table_facts_read_engine((struct object_name){database, name}) == ENGINE_NONE);
}
