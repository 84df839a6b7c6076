// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the group says of this node: the provider's call-backs for views, and the latest view.
#ifndef CARILLON_MYSQL_MEMBERSHIP_H
#define CARILLON_MYSQL_MEMBERSHIP_H

#include "base/wsrep_abi.h"

struct membership {
    bool is_connected;
    bool is_primary;
    wsrep_gtid_t state;
    int64_t view;
    int size;
    int index;
};

wsrep_cb_status_t membership_connected(void *context, const wsrep_view_info_t *view);
wsrep_cb_status_t membership_view(void *context, void *applier, const wsrep_view_info_t *view, const char *state, size_t length);
wsrep_cb_status_t membership_synced(void *context);

struct membership membership_now(void);
// The server needs a snapshot. It may have been called synced while it waited for the other members.
void membership_lacks_data(void);

#endif
