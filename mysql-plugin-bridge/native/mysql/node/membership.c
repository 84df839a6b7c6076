// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "membership.h"

#include "common_settings.h"
#include "mysql/admission/turns.h"
#include "mysql/apply/apply.h"
#include "mysql/apply/key_offsets.h"
#include "mysql/replica/role.h"
#include "node.h"
#include "position.h"

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct membership latest = {.state.seqno = WSREP_SEQNO_UNDEFINED, .view = WSREP_SEQNO_UNDEFINED, .index = -1};

static void remember(const wsrep_view_info_t *view) {
    pthread_mutex_lock(&lock);
    latest = (struct membership){.is_connected = view->memb_num > 0,
                                 .is_primary = view->status == WSREP_VIEW_PRIMARY,
                                 .state = view->state_id,
                                 .view = view->view,
                                 .size = view->memb_num,
                                 .index = view->my_idx};
    pthread_mutex_unlock(&lock);
}

struct membership membership_now(void) {
    pthread_mutex_lock(&lock);
    const struct membership now = latest;
    pthread_mutex_unlock(&lock);
    return now;
}

void membership_lacks_data(void) { node_set_synced(false); }

wsrep_cb_status_t membership_connected(void *context, const wsrep_view_info_t *view) {
    (void)context;
    node_set_synced(false);
    remember(view);
    return WSREP_CB_SUCCESS;
}

wsrep_cb_status_t membership_view(void *context, void *applier, const wsrep_view_info_t *view, const char *state, size_t length) {
    (void)context, (void)state, (void)length;
    const bool is_primary = view->status == WSREP_VIEW_PRIMARY;
    if (!is_primary) {
        node_set_synced(false);
    }
    turns_forget();
    role_forget(view);
    common_settings_view(view);
    if (is_primary) {
        struct sql *sql = applier_session(applier);
        if (!position_enter(sql, &view->state_id.uuid) || !apply_nothing(applier, view->state_id.seqno)) {
            return WSREP_CB_FAILURE;
        }
        key_offsets_follow(sql, view);
    }
    remember(view);
    server_log(WSREP_LOG_INFO, "View %lld at seqno %lld: %s, %d members", (long long)view->view, (long long)view->state_id.seqno,
               is_primary ? "primary" : "non-primary", view->memb_num);
    return WSREP_CB_SUCCESS;
}

wsrep_cb_status_t membership_synced(void *context) {
    (void)context;
    if (!node_set_synced(true)) {
        server_log(WSREP_LOG_INFO, "Synchronized with group, ready for connections");
    }
    return WSREP_CB_SUCCESS;
}
