// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "prepare_order.h"

#include "base/provider.h"
#include "mariadb/commit_settings.h"

// Tests that hold threads at Galera's points expect the others to arrive at theirs.
bool prepare_order_is_needed(struct provider *p) {
    return server_has_binlog() && !server_forces_redo() && !debug_sync_holds_appliers(&p->debug_sync);
}
