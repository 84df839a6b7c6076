// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// When an applier leaves out a statement that has failed on its origin.
#include "check.h"
#include "digest/outcome.h"

#include <stdio.h>

enum { ER_TABLE_NOT_LOCKED = 1100, ORIGINS_VERSION = 101119, OTHER_VERSION = 110810 };

static const struct definition ABSENT = {OBJECT_IS_ABSENT, 0};
static const struct definition PRESENT = {OBJECT_IS_PRESENT, 1};
static const struct definition SHOWN_OTHERWISE = {OBJECT_IS_PRESENT, 2};

struct side {
    uint32_t server;
    struct definition definition;
};

static struct text encoded(struct side side, const char *label, size_t count) {
    struct outcome outcome = {.error = ER_TABLE_NOT_LOCKED, .server = side.server};
    while (outcome.count < count) {
        outcome_add_object(&outcome, label, side.definition);
    }
    struct text bytes = {0};
    outcome_encode(&outcome, &bytes);
    return bytes;
}

static bool is_left_out(const char *label, size_t count, struct definition on_origin, struct side applier) {
    struct text origin = encoded((struct side){ORIGINS_VERSION, on_origin}, label, count);
    struct text before = encoded(applier, label, count);
    const bool is = ddl_outcome_has_no_effect(outcome_bytes(&origin), outcome_bytes(&before));
    text_free(&origin);
    text_free(&before);
    return is;
}

static void same_version_compares_definitions(void) {
    CHECK(is_left_out("account app@%", 2, PRESENT, (struct side){ORIGINS_VERSION, PRESENT}));
    CHECK(!is_left_out("account app@%", 1, PRESENT, (struct side){ORIGINS_VERSION, SHOWN_OTHERWISE}));
}

static void other_version_runs_what_may_have_done_a_part(void) {
    CHECK(is_left_out("view shop.v", 1, PRESENT, (struct side){OTHER_VERSION, SHOWN_OTHERWISE}));
    CHECK(is_left_out("account app@%", 2, ABSENT, (struct side){OTHER_VERSION, ABSENT}));
    CHECK(!is_left_out("table shop.t", 1, ABSENT, (struct side){OTHER_VERSION, PRESENT}));
    CHECK(!is_left_out("account app@%", 2, PRESENT, (struct side){OTHER_VERSION, PRESENT}));
    CHECK(!is_left_out("database shop", 1, PRESENT, (struct side){OTHER_VERSION, PRESENT}));
}

int main(void) {
    same_version_compares_definitions();
    other_version_runs_what_may_have_done_a_part();
    puts("failed DDL: ok");
    return 0;
}
