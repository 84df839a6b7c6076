// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "role.h"

#include "base/park.h"
#include "base/uuid.h"
#include "mysql/apply/announcement.h"
#include "mysql/node/node.h"
#include "session/identity.h"

#include <stdio.h>
#include <stdlib.h>

// After a view the node that had the role gets this long to claim it again, before a node that stands by does.
#define PRECEDENCE (2 * SECOND)
#define MOMENT (100 * MS)

static const char CLAIM[] = "replica_claim";
static const char NODE[] = "replica_node";

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct role role;
static wsrep_uuid_t holder; // of the latest claim that has counted, also in an earlier view
static bool knows_holder;
static int64_t vacant_at;
static char own_name[WSREP_MEMBER_NAME_LEN];
static _Atomic uint32_t changes;

uint32_t role_changes(void) { return changes; }

void role_await(uint32_t changes_seen, int64_t nanoseconds) { park(&changes, changes_seen, now_ns() + nanoseconds); }

void role_wake(void) {
    changes++;
    syscall(SYS_futex, &changes, FUTEX_WAKE_PRIVATE, INT32_MAX, NULL, NULL, 0);
}

struct role role_now(void) {
    pthread_mutex_lock(&lock);
    const struct role now = role;
    pthread_mutex_unlock(&lock);
    return now;
}

// Under the lock.
static bool is_news(enum claim claim) {
    if (role.is_own) {
        return claim != role.claim || claim == CLAIM_NONE;
    }
    return claim > role.claim && (claim != CLAIM_STANDBY || now_ns() >= vacant_at);
}

void role_claim(enum claim claim) {
    struct text fields = {0};
    pthread_mutex_lock(&lock);
    if (is_news(claim)) {
        annotation_add_number(&fields, CLAIM, claim);
        annotation_add(&fields, NODE, own_name);
    }
    pthread_mutex_unlock(&lock);
    const int64_t seqno = fields.length > 0 ? announcement_send(&fields) : WSREP_SEQNO_UNDEFINED;
    text_free(&fields);
    while (seqno > 0 && node_is_ready() &&
           monitor_wait(&node_provider()->apply, &(struct waiter){0}, seqno, now_ns() + MOMENT) != MONITOR_ENTERED) {
    }
}

static void take_claim(enum claim claim, const char *node, const wsrep_uuid_t *origin) {
    const wsrep_uuid_t own = session_id(node_provider()->session);
    pthread_mutex_lock(&lock);
    if (claim > role.claim || (knows_holder && uuid_equal(origin, &holder))) {
        holder = *origin;
        knows_holder = claim != CLAIM_NONE;
        vacant_at = 0;
        role.claim = claim;
        role.is_own = knows_holder && uuid_equal(origin, &own);
        snprintf(role.node, sizeof role.node, "%s", knows_holder ? node : "");
    }
    pthread_mutex_unlock(&lock);
    role_wake();
}

bool role_hear(struct bytes events, const wsrep_uuid_t *origin) {
    struct text fields = {0};
    const char *claim = announcement_read(events, &fields) ? annotation_value(&fields, CLAIM) : NULL;
    const char *node = claim ? annotation_value(&fields, NODE) : NULL;
    const unsigned long number = node ? strtoul(claim, NULL, 10) : 0;
    if (node && number <= CLAIM_RUNNING) {
        take_claim((enum claim)number, node, origin);
    }
    text_free(&fields);
    return node != NULL;
}

void role_forget(const wsrep_view_info_t *view) {
    const bool is_primary = view->status == WSREP_VIEW_PRIMARY;
    pthread_mutex_lock(&lock);
    bool has_holder = false;
    for (int i = 0; knows_holder && i < view->memb_num; i++) {
        has_holder |= uuid_equal(&view->members[i].id, &holder);
    }
    vacant_at = now_ns() + (knows_holder && !has_holder && is_primary ? 0 : PRECEDENCE);
    role.is_possible = is_primary && view->proto_ver >= PROTOCOL_WITH_SOURCE_GTIDS;
    knows_holder = has_holder && role.is_possible;
    role.claim = CLAIM_NONE;
    role.is_own &= knows_holder;
    *role.node = 0;
    if (view->my_idx >= 0) {
        snprintf(own_name, sizeof own_name, "%.*s", (int)sizeof own_name - 1, view->members[view->my_idx].name);
    }
    pthread_mutex_unlock(&lock);
    role_wake();
}
