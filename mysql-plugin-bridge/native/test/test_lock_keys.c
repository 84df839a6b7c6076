// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the probes of one transaction meet in the write set of another, which another node has committed just before.
#include "base/frames.h"
#include "check.h"
#include "write_set/lock_keys.h"

enum { LOCKED_AT = 10, APPLIED = 20, RECEIVED = 30, KEY_TYPE_MASK = 3 };
// The seqnos of the other write set.
enum { BEFORE_THE_LOCK = LOCKED_AT, WAS_APPLIED = APPLIED, NOT_APPLIED = APPLIED + 1 };

enum outcome { PASSES, IS_SENT_AGAIN, FAILS };
enum act { SHARES, SHARES_EARLY, LOCKS_EARLY, CHANGES, SCANS, INSERTS_EARLY };

struct use {
    enum act act;
    const char *row; // "": the row has no name
    const char *table;
};

static int64_t latest_marker = RECEIVED;
static int64_t marker_in(struct table_name table) {
    (void)table;
    return latest_marker;
}

static const struct lock_outlook USUAL = {.applied = APPLIED, .received = RECEIVED, .unshielded = -1, .latest_marker = marker_in};

static uint32_t build(struct write_set *ws, struct use use, const struct lock_outlook *outlook) {
    struct held_locks locks = {0};
    struct held_table *table = held_locks_table(&locks, "d", use.table ? use.table : "t", LOCKED_AT);
    wsrep_buf_t parts[3] = {[2] = {use.row, strlen(use.row)}};
    held_table_names(table, parts);
    const uint64_t row = held_table_row(table, parts[2]);
    if (use.act == CHANGES || use.act == INSERTS_EARLY) {
        CHECK(ws_append_key(ws, parts, 3, WSREP_KEY_EXCLUSIVE));
        held_locks_change(&locks, table, row, LOCKED_AT);
        table->has_writes = true;
    } else {
        held_locks_read(&locks, table, row, use.act == LOCKS_EARLY, LOCKED_AT);
        table->has_gaps = use.act == SCANS;
    }
    if (use.act == SHARES_EARLY || use.act == LOCKS_EARLY || use.act == INSERTS_EARLY) {
        held_locks_make_early(&locks, true);
    }
    uint32_t notes = 0;
    CHECK(lock_keys_add_markers(&locks, ws, &notes) && lock_keys_add_probes(&locks, outlook, ws));
    held_locks_free(&locks);
    return notes;
}

static bool meets(const uint8_t *probe, const struct write_set *other) {
    const uint32_t weakest = get_u32(probe + WS_KEY_QUESTION_OFFSET) >> WS_PROBE_TYPE_SHIFT & KEY_TYPE_MASK;
    bool is_met = get_u64(probe) == 0;
    for (size_t at = 0; at < other->keys.length; at += WS_KEY_LENGTH) {
        const uint8_t *key = other->keys.at + at;
        is_met |= get_u64(key) == get_u64(probe) && (get_u32(key + WS_KEY_META_OFFSET) & KEY_TYPE_MASK) >= weakest;
    }
    return is_met;
}

// The certifier's rule for probes.
static enum outcome with_outlook(struct use own, struct use other, uint32_t other_seqno, const struct lock_outlook *outlook) {
    struct write_set asking = {0};
    struct write_set committed = {0};
    build(&asking, own, outlook);
    build(&committed, other, &USUAL);
    enum outcome outcome = PASSES;
    for (size_t at = 0; at < asking.probes.length && outcome != FAILS; at += WS_KEY_LENGTH) {
        const uint32_t question = get_u32(asking.probes.at + at + WS_KEY_QUESTION_OFFSET);
        if ((question & WS_PROBE_SEQNO_MASK) < other_seqno && meets(asking.probes.at + at, &committed)) {
            outcome = question & WS_PROBE_IS_FINAL ? FAILS : IS_SENT_AGAIN;
        }
    }
    ws_free(&asking);
    ws_free(&committed);
    return outcome;
}

#define ROW(act_, name) ((struct use){act_, name, NULL})

static enum outcome after(struct use own, struct use other, uint32_t other_seqno) { return with_outlook(own, other, other_seqno, &USUAL); }

static void a_locked_row_must_be_unchanged(void) {
    CHECK(after(ROW(SHARES, "a"), ROW(CHANGES, "a"), NOT_APPLIED) == IS_SENT_AGAIN);
    CHECK(after(ROW(SHARES, "a"), ROW(CHANGES, "a"), WAS_APPLIED) == PASSES);
    CHECK(after(ROW(SHARES, "a"), ROW(CHANGES, "b"), NOT_APPLIED) == PASSES);
    CHECK(after(ROW(SHARES, "a"), ROW(CHANGES, ""), NOT_APPLIED) == IS_SENT_AGAIN);
    struct lock_outlook last = USUAL;
    last.is_last = true;
    CHECK(with_outlook(ROW(SHARES, "a"), ROW(CHANGES, "a"), NOT_APPLIED, &last) == FAILS);
}

static void gaps_and_unknown_rows_stand_for_their_table(void) {
    CHECK(after(ROW(SCANS, "a"), ROW(CHANGES, "b"), NOT_APPLIED) == IS_SENT_AGAIN);
    CHECK(after(ROW(SHARES, ""), ROW(CHANGES, "b"), NOT_APPLIED) == IS_SENT_AGAIN);
    CHECK(after(ROW(SCANS, "a"), (struct use){CHANGES, "a", "other"}, NOT_APPLIED) == PASSES);
    CHECK(after(ROW(INSERTS_EARLY, "b"), ROW(SCANS, "a"), WAS_APPLIED) == FAILS);
}

static void an_early_lock_has_had_no_other_holder(void) {
    CHECK(after(ROW(LOCKS_EARLY, "a"), ROW(LOCKS_EARLY, "a"), WAS_APPLIED) == FAILS);
    CHECK(after(ROW(LOCKS_EARLY, "a"), ROW(SHARES, "a"), WAS_APPLIED) == FAILS);
    CHECK(after(ROW(SHARES_EARLY, "a"), ROW(LOCKS_EARLY, "a"), WAS_APPLIED) == FAILS);
    CHECK(after(ROW(LOCKS_EARLY, "a"), ROW(LOCKS_EARLY, ""), WAS_APPLIED) == FAILS);
    CHECK(after(ROW(LOCKS_EARLY, ""), ROW(LOCKS_EARLY, "a"), WAS_APPLIED) == FAILS);
    CHECK(after(ROW(SHARES_EARLY, "a"), ROW(SHARES_EARLY, "a"), NOT_APPLIED) == PASSES);
    CHECK(after(ROW(SHARES, "a"), ROW(LOCKS_EARLY, "a"), NOT_APPLIED) == PASSES);
    CHECK(after(ROW(LOCKS_EARLY, "a"), ROW(LOCKS_EARLY, "b"), NOT_APPLIED) == PASSES);
    CHECK(after(ROW(LOCKS_EARLY, "a"), ROW(LOCKS_EARLY, "a"), BEFORE_THE_LOCK) == PASSES);
}

// The index may not reach back to the lock.
static void a_time_without_markers_is_not_asked_for(void) {
    latest_marker = LOCKED_AT;
    CHECK(after(ROW(LOCKS_EARLY, "a"), ROW(SHARES, "a"), RECEIVED) == PASSES);
    CHECK(after(ROW(LOCKS_EARLY, "a"), ROW(SHARES, "a"), RECEIVED + 1) == FAILS);
    latest_marker = RECEIVED;
}

static void a_lone_writer_asks_only_whether_it_still_is(void) {
    struct lock_outlook alone = USUAL;
    alone.is_alone = true;
    CHECK(with_outlook(ROW(LOCKS_EARLY, "a"), (struct use){CHANGES, "b", "other"}, RECEIVED + 1, &alone) == IS_SENT_AGAIN);
    struct write_set ws = {0};
    CHECK(build(&ws, ROW(LOCKS_EARLY, "a"), &alone) == WS_NOTE_MARKERS && ws.probes.length == WS_KEY_LENGTH);
    ws_free(&ws);
}

static void a_plain_change_costs_nothing(void) {
    struct write_set ws = {0};
    CHECK(build(&ws, ROW(CHANGES, "a"), &USUAL) == 0 && ws.probes.length == 0 && ws.key_count == 3);
    ws_free(&ws);
}

static void locks_that_were_not_noted_forbid_the_commit(void) {
    struct write_set ws = {0};
    CHECK(!lock_keys_add_markers(&(struct held_locks){.has_failed = true}, &ws, &(uint32_t){0}));
    ws_free(&ws);
}

int main(void) {
    a_locked_row_must_be_unchanged();
    gaps_and_unknown_rows_stand_for_their_table();
    an_early_lock_has_had_no_other_holder();
    a_time_without_markers_is_not_asked_for();
    a_lone_writer_asks_only_whether_it_still_is();
    a_plain_change_costs_nothing();
    locks_that_were_not_noted_forbid_the_commit();
    puts("lock keys: ok");
    return 0;
}
