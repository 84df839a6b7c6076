// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "key_offsets.h"

#include "mysql/server/settings.h"
#include "wsrep/key_step.h"

#include <stdlib.h>

// The assignments that bring back the server's own values. NULL: it has those.
static char *restoring;

static bool take_own_offset(struct sql *sql, const wsrep_view_info_t *view) {
    if (!restoring) {
        restoring = sql_value(sql, "SELECT CONCAT('GLOBAL auto_increment_increment = ', @@global.auto_increment_increment, "
                                   "', GLOBAL auto_increment_offset = ', @@global.auto_increment_offset)");
    }
    return restoring &&
           sql_run(sql, "SET GLOBAL auto_increment_increment = %d, GLOBAL auto_increment_offset = %d", view->memb_num, view->my_idx + 1);
}

static bool restore(struct sql *sql) {
    if (restoring && sql_run(sql, "SET %s", restoring)) {
        free(restoring);
        restoring = NULL;
    }
    return !restoring;
}

void key_offsets_follow(struct sql *sql, const wsrep_view_info_t *view) {
    if (settings.auto_increment_control && view->my_idx >= 0 && !(key_step_is_per_member() ? take_own_offset(sql, view) : restore(sql))) {
        server_log(WSREP_LOG_WARN, "auto_increment_increment and auto_increment_offset stay as they were: %s", sql->message);
    }
}
