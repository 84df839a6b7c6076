// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "scheduler_role.h"

#include "park.h"

struct scheduler_role scheduler_role;
_Thread_local bool scheduler_run_is_refused;

void scheduler_role_changed(void) {
    scheduler_role.changes++;
    unpark(&scheduler_role.changes);
}

void scheduler_role_follow_set(void) {
    static _Atomic unsigned long seen;
    if (seen != scheduler_role.shown) {
        seen = scheduler_role.shown;
        scheduler_role_changed();
    }
}

void scheduler_role_name(bool is_named) {
    scheduler_role.named_at = is_named ? now_ns() : 0;
    scheduler_role_changed();
}
