// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "unchecked_writes.h"

#include "tables.h"

#include <stdatomic.h>

enum { TABLE_SLOTS = 4096 };

static _Atomic int64_t latest_of[TABLE_SLOTS];
static _Atomic int64_t latest_without_names;
static _Atomic int64_t latest;

static void raise_to(_Atomic int64_t *slot, int64_t moment) {
    for (int64_t known = *slot; known < moment && !atomic_compare_exchange_weak(slot, &known, moment);) {
    }
}

void unchecked_writes_note(struct bytes names, int64_t moment) {
    if (names.length == 0) {
        raise_to(&latest_without_names, moment);
    }
    for (struct table_name name; names_next_table(&names, &name);) {
        raise_to(&latest_of[table_hash(name) % TABLE_SLOTS], moment);
    }
    raise_to(&latest, moment);
}

bool unchecked_writes_follow(struct bytes names, int64_t moment) {
    for (struct table_name name; latest > moment && names_next_table(&names, &name);) {
        if (latest_of[table_hash(name) % TABLE_SLOTS] > moment) {
            return true;
        }
    }
    return latest_without_names > moment;
}

int64_t unchecked_writes_latest(void) { return latest; }
