// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "other_writers.h"

#include "base/park.h"
#include "base/provider.h"
#include "base/uuid.h"
#include "write_set/write_set.h"

#define IDLE_AFTER SECOND
#define SHORTEST_CLAIM (50 * MS)

// Tables share the slots, which only makes a marker seem later.
enum { MARKER_SLOTS = 1024, CLAIMS_MAX = 32 };

static _Atomic int64_t latest = WSREP_SEQNO_UNDEFINED, latest_at;
static _Atomic int64_t latest_markers[MARKER_SLOTS], latest_unnamed_marker;

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static _Atomic uint32_t releases;
static _Atomic int64_t claims_end;
static struct claim {
    wsrep_stid_t origin;
    int64_t first; // seqno
    int64_t end;
    struct table_set tables;
} claims[CLAIMS_MAX];

static void note_markers(int64_t seqno, struct bytes names) {
    if (names.length == 0) {
        latest_unnamed_marker = seqno;
    }
    for (struct table_name table; names_next_table(&names, &table);) {
        latest_markers[table_hash(table) % MARKER_SLOTS] = seqno;
    }
}

// Any other write set of the claimant's connection ends its claim.
static void note_claim(int64_t seqno, unsigned level, const wsrep_stid_t *origin, struct bytes names, int64_t now) {
    pthread_mutex_lock(&lock);
    struct claim *own = NULL;
    struct claim *oldest = claims;
    for (struct claim *claim = claims; claim < claims + CLAIMS_MAX; claim++) {
        own = claim->origin.conn == origin->conn && uuid_equal(&claim->origin.node, &origin->node) ? claim : own;
        oldest = claim->end < oldest->end ? claim : oldest;
    }
    const bool ends = !level && own && own->end > now;
    if (level) {
        struct claim *claim = own ? own : oldest;
        claim->first = own && own->origin.trx == origin->trx ? own->first : seqno;
        claim->origin = *origin;
        claim->end = now + (SHORTEST_CLAIM << (level - 1));
        claims_end = claim->end > claims_end ? claim->end : claims_end;
        table_set_free(&claim->tables);
        table_set_add_names(&claim->tables, names);
    } else if (ends) {
        own->end = 0;
        releases++;
    }
    pthread_mutex_unlock(&lock);
    if (ends) {
        unpark_all(&releases);
    }
}

void other_writers_note(int64_t seqno, uint32_t flags, bool commits, const wsrep_stid_t *origin, struct bytes names) {
    const int64_t now = now_ns();
    if (commits && flags & WS_NOTE_MARKERS) {
        note_markers(seqno, names);
    }
    if (commits) {
        latest_at = now;
        latest = seqno;
    }
    const unsigned level = commits ? 0 : flags >> WS_NOTE_CLAIM_SHIFT & WS_NOTE_CLAIM_MAX;
    if (level || now < claims_end) {
        note_claim(seqno, level, origin, names, now);
    }
}

void other_writers_note_view(int64_t seqno, bool begins_order) {
    pthread_mutex_lock(&lock);
    for (struct claim *claim = claims; claim < claims + CLAIMS_MAX; claim++) {
        claim->end = 0;
    }
    claims_end = 0;
    pthread_mutex_unlock(&lock);
    for (size_t slot = 0; begins_order && slot < MARKER_SLOTS; slot++) {
        latest_markers[slot] = 0;
    }
    if (begins_order) {
        latest = latest_unnamed_marker = seqno - 1;
    }
}

bool other_writers_are_idle(int64_t seqno, int64_t now) { return latest <= seqno && now - latest_at >= IDLE_AFTER; }

int64_t other_writers_latest_marker(struct table_name table) {
    const int64_t named = latest_markers[table_hash(table) % MARKER_SLOTS];
    const int64_t unnamed = latest_unnamed_marker;
    return named > unnamed ? named : unnamed;
}

bool other_writers_claim(struct bytes names, int64_t seqno) {
    const int64_t now = claims_end ? now_ns() : 0;
    if (now >= claims_end) {
        return false;
    }
    bool is_met = false;
    pthread_mutex_lock(&lock);
    for (const struct claim *claim = claims; !is_met && claim < claims + CLAIMS_MAX; claim++) {
        is_met = claim->end > now && claim->first <= seqno && table_set_meets(&claim->tables, names);
    }
    pthread_mutex_unlock(&lock);
    return is_met;
}

void other_writers_await_release(int64_t deadline) { park(&releases, releases, deadline); }
