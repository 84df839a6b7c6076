// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "lock_keys.h"

enum { ANY_KEY = 0 };

enum marker {
    EXCLUSIVE_ROW = 1,
    SHARED_ROW,
    // The others are of a table.
    SOME_ROW,
    SOME_EXCLUSIVE_ROW,
    UNKNOWN_ROWS,
    GAPS,
    // An applier of the write set takes these locks, too.
    UNKNOWN_CHANGES,
    UNKNOWN_PARENTS
};

static uint64_t marker_of(uint64_t hash, enum marker kind) { return hash ^ UINT64_C(0x9E3779B97F4A7C15) * kind; }

static bool mark_table(struct write_set *ws, const char *database, const char *table, enum marker kind) {
    const wsrep_buf_t names[] = {{database, strlen(database)}, {table, strlen(table)}};
    return ws_append_marker(ws, names, marker_of(ws_hash_key(names, 2), kind));
}

bool lock_keys_mark_unknown_changes(struct write_set *ws, const char *database, const char *table) {
    return mark_table(ws, database, table, UNKNOWN_CHANGES);
}

bool lock_keys_mark_parent(struct write_set *ws, const char *database, const char *table, wsrep_buf_t name) {
    const wsrep_buf_t parts[] = {{database, strlen(database)}, {table, strlen(table)}, name};
    return name.len > 0 ? ws_append_key(ws, parts, WS_KEY_PARTS_MAX, WSREP_KEY_REFERENCE)
                        : mark_table(ws, database, table, UNKNOWN_PARENTS);
}

static bool has_gaps(const struct held_table *table) { return table->has_gaps || table->open_lookups > 0; }

struct marking {
    struct write_set *ws;
    wsrep_buf_t names[2];
    bool has_any;
    bool has_failed;
};

static void mark(struct marking *to, uint64_t hash, enum marker kind) {
    to->has_any |= kind < UNKNOWN_CHANGES;
    to->has_failed |= !ws_append_marker(to->ws, to->names, marker_of(hash, kind));
}

static void mark_row(struct marking *to, const struct held_locks *locks, const struct held_row *row) {
    const struct held_table *table = &locks->tables[row->table];
    held_table_names(table, to->names);
    if (row->is_changed) { // for a primary key of numbers the write set has that key already
        to->has_failed |= !ws_append_hashed_key(to->ws, to->names, row->hash, WSREP_KEY_UPDATE);
    }
    if (!row->is_parent && (!row->is_changed || locks->may_have_undone_changes)) {
        mark(to, row->hash, row->is_exclusive ? EXCLUSIVE_ROW : SHARED_ROW);
        mark(to, table->hash, SOME_ROW);
        if (row->is_exclusive) {
            mark(to, table->hash, SOME_EXCLUSIVE_ROW);
        }
    }
}

bool lock_keys_add_markers(const struct held_locks *locks, struct write_set *ws, uint32_t *notes) {
    struct marking to = {.ws = ws, .has_failed = locks->has_failed};
    for (uint32_t i = 0; i < locks->row_count; i++) {
        mark_row(&to, locks, &locks->rows[i]);
    }
    for (uint32_t i = 0; i < locks->table_count; i++) {
        const struct held_table *table = &locks->tables[i];
        held_table_names(table, to.names);
        if (table->unknown_rows > 0 || (table->has_unknown && locks->may_have_undone_changes)) {
            mark(&to, table->hash, UNKNOWN_ROWS);
        }
        if (has_gaps(table)) {
            mark(&to, table->hash, GAPS);
        }
        if (table->has_unknown_changes) {
            mark(&to, table->hash, UNKNOWN_CHANGES);
        }
    }
    *notes |= to.has_any ? WS_NOTE_MARKERS : 0;
    return !to.has_failed;
}

struct probing {
    const struct lock_outlook *outlook;
    struct write_set *ws;
    wsrep_buf_t names[2];
    int64_t latest_marker; // of that table
    bool is_needed;
    bool has_failed;
};

// A seqno that is too old for a question is behind the index all the same.
static uint32_t question_of(const struct lock_outlook *outlook, int64_t since, wsrep_key_type_t weakest, bool is_final) {
    const int64_t oldest = outlook->received - WS_PROBE_SEQNO_MASK / 2;
    return (uint32_t)((since > oldest ? since : oldest) & WS_PROBE_SEQNO_MASK) | (uint32_t)weakest << WS_PROBE_TYPE_SHIFT |
           (outlook->unshielded > since ? WS_PROBE_COUNTS_OWN : 0) | (is_final ? WS_PROBE_IS_FINAL : 0);
}

static void add(struct probing *to, uint64_t hash, uint32_t question) {
    to->is_needed = true;
    to->has_failed |= !to->outlook->is_alone && !ws_append_probe(to->ws, to->names, hash, question);
}

// Finds a write set whose applier has yet to ask for the lock. It may find others, too, since InnoDB decides before the next attempt.
static void probe_unapplied(struct probing *to, uint64_t hash, wsrep_key_type_t weakest) {
    add(to, hash, question_of(to->outlook, to->outlook->applied, weakest, to->outlook->is_last));
}

// Finds another holder. A transaction may last longer than the index reaches back, so it does not ask for a time that had no marker.
static void probe_marker(struct probing *to, uint64_t hash, enum marker kind, int64_t since) {
    const bool had_none = to->latest_marker <= since && to->outlook->unshielded <= since;
    add(to, marker_of(hash, kind), question_of(to->outlook, had_none ? to->outlook->received : since, WSREP_KEY_REFERENCE, true));
}

static void probe_row(struct probing *to, const struct held_row *row, bool may_be_unchanged) {
    const bool keeps_all_out = row->is_early && row->is_exclusive;
    if (row->is_early) {
        probe_marker(to, row->hash, EXCLUSIVE_ROW, row->since);
    }
    if (keeps_all_out) {
        probe_marker(to, row->hash, SHARED_ROW, row->since);
    }
    if (row->is_early || may_be_unchanged) { // a new child refers to the row
        probe_unapplied(to, row->hash, keeps_all_out ? WSREP_KEY_REFERENCE : WSREP_KEY_UPDATE);
    }
}

static void probe_table(struct probing *to, const struct held_locks *locks, uint32_t number) {
    const struct held_table *table = &locks->tables[number];
    bool has_rows = false;
    bool has_early_rows = table->has_early_unknown || table->is_early_parent;
    for (const struct held_row *row = locks->rows; row < locks->rows + locks->row_count; row++) {
        const bool may_be_unchanged = !row->is_changed || locks->may_have_undone_changes;
        if (row->table == number && (row->is_early || may_be_unchanged)) {
            probe_row(to, row, may_be_unchanged);
            has_rows = true;
            has_early_rows |= row->is_early;
        }
    }
    const bool asks[] = {[SOME_ROW] = table->has_early_unknown, [SOME_EXCLUSIVE_ROW] = table->is_early_parent,
                         [UNKNOWN_ROWS] = has_early_rows, [GAPS] = table->has_early_writes};
    for (enum marker kind = SOME_ROW; kind <= GAPS; kind++) {
        if (asks[kind]) {
            probe_marker(to, table->hash, kind, table->since);
        }
    }
    if (has_gaps(table) || table->unknown_rows > 0 || table->duplicates > 0 || table->has_early_unknown || table->is_early_parent) {
        probe_unapplied(to, table->hash, WSREP_KEY_SHARED);
    } else if (has_rows) {
        probe_unapplied(to, table->hash, WSREP_KEY_EXCLUSIVE); // DDL, and a write set with too many rows for the index
        probe_unapplied(to, marker_of(table->hash, UNKNOWN_CHANGES), WSREP_KEY_REFERENCE);
        if (has_early_rows) {
            probe_unapplied(to, marker_of(table->hash, UNKNOWN_PARENTS), WSREP_KEY_REFERENCE);
        }
    }
    if (table->has_failed_foreign_key) {
        probe_unapplied(to, ANY_KEY, WSREP_KEY_SHARED);
    }
}

bool lock_keys_add_probes(const struct held_locks *locks, const struct lock_outlook *outlook, struct write_set *ws) {
    struct probing to = {.outlook = outlook, .ws = ws};
    for (uint32_t i = 0; i < locks->table_count && !(outlook->is_alone && to.is_needed); i++) {
        held_table_names(&locks->tables[i], to.names);
        const struct table_name name = {{to.names[0].ptr, to.names[0].len}, {to.names[1].ptr, to.names[1].len}};
        to.latest_marker = outlook->latest_marker(name);
        probe_table(&to, locks, i);
    }
    if (outlook->is_alone && to.is_needed) {
        return ws_append_probe(ws, NULL, ANY_KEY, question_of(outlook, outlook->received, WSREP_KEY_SHARED, false));
    }
    return !to.has_failed;
}

bool lock_keys_probe_table(const char *database, const char *table, const struct lock_outlook *outlook, struct write_set *ws) {
    const wsrep_buf_t names[] = {{database, strlen(database)}, {table, strlen(table)}};
    const uint32_t question = question_of(outlook, outlook->applied, WSREP_KEY_SHARED, true);
    return ws_append_probe(ws, outlook->is_of_ddl ? NULL : names, ws_hash_key(names, 2), question);
}
