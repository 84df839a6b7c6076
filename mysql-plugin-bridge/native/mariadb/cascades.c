// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "cascades.h"

#include "frm.h"
#include "sql/statement.h"
#include "write_set/tables.h"

#include <string.h>
#include <strings.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

struct walk {
    const struct foreign_keys *keys;
    struct table *table;
    struct text *taken;
    struct table_set *listed;    // in `cascaded`
    struct table_set visited[2]; // tables whose rows are updated, and those whose rows are deleted
};

// Unlike table_hash, it tells names apart that differ only in their case.
static uint64_t exact_hash(const struct foreign_table *table) { return XXH3_64bits(table->path, strlen(table->path)); }

static bool has_column(const struct foreign_key *foreign, const char *name) {
    bool has = false;
    for (size_t i = 0; i < foreign->column_count; i++) {
        has |= strcasecmp(foreign->sides[SIDE_CHILD].columns[i], name) == 0;
    }
    return has;
}

// Rows that are equal in all of a foreign key's columns have one parent, so the parent's key makes their writers conflict. A unique key
// that has only some of these columns, a prefix of one, or a virtual column, can get the value of a row with another parent.
static bool gets_unnamed_value(const struct frm *frm, const struct frm_key *unique, const struct foreign_key *foreign, bool is_nulled) {
    size_t whole = 0;
    bool has_any = false;
    bool has_virtual = false;
    for (size_t i = 0; i < unique->part_count; i++) {
        const struct frm_column *column = &frm->columns[unique->parts[i].column];
        const bool is_changed = has_column(foreign, column->name);
        has_any |= is_changed;
        whole += is_changed && !unique->parts[i].prefix_bytes;
        has_virtual |= column->is_virtual;
    }
    return is_nulled ? has_virtual && !has_any : (has_any || has_virtual) && whole < foreign->column_count;
}

static bool shares_column(const struct foreign_key *foreign, const struct foreign_key *other) {
    bool does = other->is_garbled;
    for (size_t i = 0; !does && i < other->column_count; i++) {
        does = has_column(foreign, other->sides[SIDE_CHILD].columns[i]);
    }
    return does;
}

// The cascade updates rows of the key's child.
static void take_for_update(const struct walk *walk, const struct foreign_key *foreign, bool is_nulled) {
    const struct foreign_table *child = &foreign->sides[SIDE_CHILD];
    struct frm frm;
    bool is_taken = !frm_read(child->database, child->name, &frm) || foreign->is_garbled;
    for (size_t i = 0; !is_taken && i < frm.key_count; i++) {
        is_taken = gets_unnamed_value(&frm, &frm.keys[i], foreign, is_nulled);
    }
    frm_free(&frm);
    if (is_taken) {
        names_add(walk->taken, child->database, child->name);
    }
    const struct foreign_key_range others = foreign_keys_of(walk->keys, SIDE_CHILD, child->database, child->name);
    for (size_t i = 0; !is_nulled && !foreign->is_garbled && i < others.count; i++) {
        if (others.keys[i] != foreign && shares_column(foreign, others.keys[i])) { // the rows get another parent there, too
            names_add(walk->taken, others.keys[i]->sides[SIDE_PARENT].database, others.keys[i]->sides[SIDE_PARENT].name);
        }
    }
}

static void follow(struct walk *walk, const char *database, const char *name, bool is_deleted) {
    const struct foreign_key_range children = foreign_keys_of(walk->keys, SIDE_PARENT, database, name);
    for (size_t i = 0; i < children.count; i++) {
        const struct foreign_table *child = &children.keys[i]->sides[SIDE_CHILD];
        const unsigned action = children.keys[i]->actions & (is_deleted ? ON_DELETE : ON_UPDATE);
        if (!action) {
            continue;
        }
        if (table_set_add(walk->listed, exact_hash(child))) {
            names_add(&walk->table->cascaded, child->database, child->name);
            if (foreign_keys_of(walk->keys, SIDE_PARENT, child->database, child->name).count > 0) {
                names_add(&walk->table->cascaded_parents, child->database, child->name);
            }
        }
        const bool deletes = action == ON_DELETE_CASCADE;
        if (!deletes) {
            take_for_update(walk, children.keys[i], action != ON_UPDATE_CASCADE);
        }
        if (table_set_add(&walk->visited[deletes], exact_hash(child))) {
            follow(walk, child->database, child->name, deletes);
        }
    }
}

static bool walk_from(struct walk walk, bool is_deleted) {
    follow(&walk, walk.table->database, walk.table->name, is_deleted);
    const bool failed = walk.visited[0].failed || walk.visited[1].failed || walk.listed->failed || walk.taken->failed;
    table_set_free(&walk.visited[0]);
    table_set_free(&walk.visited[1]);
    return !failed;
}

bool cascades_describe(const struct foreign_keys *keys, struct table *table) {
    struct table_set listed = {0};
    const bool ok = walk_from((struct walk){.keys = keys, .table = table, .taken = &table->taken_by_deletes, .listed = &listed}, true) &&
                    walk_from((struct walk){.keys = keys, .table = table, .taken = &table->taken_by_updates, .listed = &listed}, false);
    table_set_free(&listed);
    return ok && !table->cascaded.failed && !table->cascaded_parents.failed;
}
