// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What a transaction remembers of its locks.
#include "check.h"
#include "write_set/held_locks.h"

#include <string.h>

// These hashes all want the same slot of the index.
static uint64_t colliding(uint64_t number) { return (number + 1) << 32; }

static void a_row_is_held_once_since_its_first_lock(void) {
    struct held_locks locks = {0};
    struct held_table *table = held_locks_table(&locks, "d", "t", 5);
    held_locks_read(&locks, table, 1, false, 5);
    CHECK(!locks.rows[0].is_exclusive);
    held_locks_read(&locks, table, 1, true, 6);
    held_locks_read(&locks, table, 1, false, 7);
    CHECK(locks.row_count == 1 && locks.rows[0].since == 5 && locks.rows[0].is_exclusive && !locks.rows[0].is_changed);
    held_locks_change(&locks, table, 1, 8);
    CHECK(locks.row_count == 1 && locks.rows[0].is_changed);
    CHECK(held_locks_table(&locks, "d", "t", 9) == table && table->since == 5);
    held_locks_free(&locks);
}

static void only_a_lock_that_the_latest_read_took_is_dropped(void) {
    struct held_locks locks = {0};
    struct held_table *table = held_locks_table(&locks, "d", "t", 0);
    held_locks_read(&locks, table, colliding(0), true, 0);
    held_locks_read(&locks, table, colliding(1), true, 0);
    held_locks_make_early(&locks, false);
    held_locks_drop_latest(&locks, table);
    held_locks_drop_latest(&locks, table);
    CHECK(locks.row_count == 1 && locks.early_count == 1);
    held_locks_read(&locks, table, colliding(0), true, 0);
    held_locks_drop_latest(&locks, table);
    CHECK(locks.row_count == 1);
    held_locks_read(&locks, table, colliding(1), true, 0);
    CHECK(locks.row_count == 2 && locks.rows[0].is_early && !locks.rows[1].is_early);
    held_locks_free(&locks);
}

static void rows_beyond_the_limit_count_for_their_table(void) {
    struct held_locks locks = {0};
    for (int use = 0; use < 2; use++) {
        struct held_table *table = held_locks_table(&locks, "d", "t", 0);
        for (uint64_t row = 0; row < HELD_ROWS_MAX + 2; row++) {
            held_locks_read(&locks, table, colliding(row), true, 0);
        }
        CHECK(held_locks_are_full(&locks) && table->unknown_rows == 2 && !table->has_unknown_changes);
        held_locks_change(&locks, table, colliding(HELD_ROWS_MAX + 1), 0);
        CHECK(table->unknown_rows == 1 && table->has_unknown_changes);
        held_locks_clear(&locks);
        CHECK(locks.row_count == 0 && locks.table_count == 0);
    }
    held_locks_free(&locks);
}

static void a_duplicate_counts_until_the_server_reads_it(void) {
    struct held_locks locks = {0};
    struct held_table *table = held_locks_table(&locks, "d", "t", 0);
    held_locks_meet_duplicate(&locks, table);
    held_locks_read(&locks, table, 1, true, 0);
    CHECK(table->duplicates == 0);
    held_locks_meet_duplicate(&locks, table);
    held_locks_read(&locks, held_locks_table(&locks, "d", "other", 0), 2, true, 0);
    CHECK(held_locks_table(&locks, "d", "t", 0)->duplicates == 1);
    held_locks_free(&locks);
}

static void a_parent_is_held_only_for_early_writes(void) {
    const char *const child[] = {"d", "child"};
    const char *const parent[] = {"d", "parent"};
    struct held_locks locks = {0};
    held_locks_table(&locks, "d", "child", 3)->has_writes = true;
    held_locks_make_early(&locks, false);
    held_locks_add_parent(&locks, child, parent, (wsrep_buf_t){"\0p", 2});
    CHECK(locks.table_count == 1 && locks.row_count == 0);
    held_locks_make_early(&locks, true);
    held_locks_add_parent(&locks, child, parent, (wsrep_buf_t){"\0p", 2});
    CHECK(locks.row_count == 1 && locks.rows[0].is_parent && locks.rows[0].is_early && locks.rows[0].since == 3);
    CHECK(!locks.tables[1].is_early_parent);
    held_locks_add_parent(&locks, child, parent, (wsrep_buf_t){NULL, 0});
    CHECK(locks.row_count == 1 && locks.tables[1].is_early_parent);
    held_locks_free(&locks);
}

static void the_longest_names_fit(void) {
    static char name[ROW_NAME_BYTES_MAX + 2];
    memset(name, 'n', sizeof name - 1);
    struct held_locks locks = {0};
    const struct held_table *table = held_locks_table(&locks, name, name, 0);
    CHECK(held_table_row(table, (wsrep_buf_t){name, ROW_NAME_BYTES_MAX}) != ROW_UNKNOWN);
    CHECK(held_table_row(table, (wsrep_buf_t){name, ROW_NAME_BYTES_MAX + 1}) == ROW_UNKNOWN);
    held_locks_free(&locks);
}

int main(void) {
    a_row_is_held_once_since_its_first_lock();
    only_a_lock_that_the_latest_read_took_is_dropped();
    rows_beyond_the_limit_count_for_their_table();
    a_duplicate_counts_until_the_server_reads_it();
    a_parent_is_held_only_for_early_writes();
    the_longest_names_fit();
    puts("held locks: ok");
    return 0;
}
