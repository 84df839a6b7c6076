// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "empty_table.h"

#include "notes.h"
#include "table_facts.h"

#include <string.h>

void empty_table_add_note(struct object_name table, struct text *notes) {
    notes_add_name(notes, "empty_table_in", table.database, strlen(table.database));
    notes_add_name(notes, "empty_table", table.name, strlen(table.name));
}

// Each node has its own rows in a table of another engine. A node that gets no answer runs the statement, as the others most likely do.
bool empty_table_has_got_rows(const struct query_event *found) {
    char database[NAME_BYTES];
    char name[NAME_BYTES];
    const struct object_name table = {database, name};
    return notes_read_name(found, "empty_table_in", database) && notes_read_name(found, "empty_table", name) &&
           table_facts_read_engine(table) == ENGINE_INNODB && catalog_ask(table, "SELECT EXISTS (SELECT 1 FROM %t)") == 1;
}
