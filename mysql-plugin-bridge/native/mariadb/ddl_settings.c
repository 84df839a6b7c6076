// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "ddl_settings.h"

#include "base/text.h"
#include "local_query.h"

#include <stdlib.h>

static const struct {
    const char *condition;
    const char *obstacle;
    bool may_be_waived; // by carillon.ddl.pass_with_binlog
} settings[] = {
    // The statement draws its GTID at its beginning, and enters the binary log at its end.
    {"@@global.log_bin AND @@global.wsrep_gtid_mode", "the server has both a binary log and wsrep_gtid_mode", false},
    // Such a backup does not pause the provider, so it would have a position beyond a statement that it lacks.
    {"FIND_IN_SET('BF_ABORT_MARIABACKUP', @@global.wsrep_mode)", "wsrep_mode has BF_ABORT_MARIABACKUP", false},
    // Appliers would lock the tables that triggers read, and no write set names those.
    {"@@global.slave_run_triggers_for_rbr <> 'NO'", "slave_run_triggers_for_rbr is on", false},
    // Each node would log the statement behind other transactions. A replica that moved between two nodes could miss it without an error.
    {"@@global.log_bin AND @@global.log_slave_updates", "log_slave_updates is on, and carillon.ddl.pass_with_binlog is off", true},
};

enum { SETTINGS = sizeof settings / sizeof settings[0] };

const char *ddl_settings_obstacle(bool passes_with_binlog) {
    struct text query = {0};
    text_format(&query, "SELECT CASE");
    for (int i = 0; i < SETTINGS; i++) {
        if (!(settings[i].may_be_waived && passes_with_binlog)) {
            text_format(&query, " WHEN %s THEN %d", settings[i].condition, i);
        }
    }
    text_format(&query, " ELSE %d END", SETTINGS);
    struct text answer = {0};
    const bool is_read = !query.failed && local_query_is_possible() && local_query(query.at, &answer) && answer.length > 0;
    const long found = is_read ? strtol(answer.at, NULL, 10) : -1;
    text_free(&query);
    text_free(&answer);
    return found < 0 ? "the provider cannot read the server's settings, which needs MariaDB 10.11 or later"
                     : found < SETTINGS ? settings[found].obstacle : NULL;
}
