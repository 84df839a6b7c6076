// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "dumped_gtids.h"

#include "base/lexer.h"
#include "mysql/server/errand.h"

#include <string.h>

static const char OF_DUMP[] = "SET @@GLOBAL.GTID_PURGED=";
static const char INSTEAD[] = "SET @gtid_purged_of_dump=";
_Static_assert(sizeof OF_DUMP == sizeof INSTEAD, "the text keeps its length");

static void on_channel(void *has_channel, const char *const *fields) {
    (void)fields;
    *(bool *)has_channel = true;
}

void dumped_gtids_disregard(THD *thread) {
    const struct server_text query = server.query(thread);
    if (server_flag(thread, VARIABLE_LOGS_CHANGES) || !query.at) {
        return;
    }
    const struct statement statement = {query.at, query.length, server_sql_mode(thread), server.version};
    char *beginning = (char *)lexer_begin(&statement).token.at;
    const size_t length = strlen(OF_DUMP);
    bool has_channel = false;
    if ((size_t)(query.at + query.length - beginning) > length && memcmp(beginning, OF_DUMP, length) == 0 &&
        errand_select(on_channel, &has_channel, "SELECT 1 FROM performance_schema.replication_connection_configuration", NULL) &&
        !has_channel) {
        memcpy(beginning, INSTEAD, length);
        server.warn(thread, SEVERITY_WARNING, ER_NOT_SUPPORTED_YET, "The cluster does not take the GTIDs of this dump. To follow the "
                    "dump's source, load the dump before the server is a node");
    }
}
