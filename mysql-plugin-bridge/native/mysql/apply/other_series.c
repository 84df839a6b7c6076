// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "other_series.h"

#include "annotation.h"
#include "base/provider.h"
#include "mysql/node/node.h"
#include "mysql/statements/names.h"
#include "mysql/statements/series.h"

#include <stdio.h>
#include <stdlib.h>

enum { SHOWN_BYTES_MAX = 64 };

bool other_series_may_run(struct sql *sql, const struct query *query, const struct text *annotation, int64_t seqno) {
    const char *said = annotation_value(annotation, "server_version");
    const int origin = said ? (int)strtol(said, NULL, 10) : server.version;
    const bool is_older = server.version < origin;
    const struct version_range versions = {is_older ? server.version : origin, is_older ? origin : server.version};
    struct text converted = {0};
    const struct statement statement = names_readable(query->text, server.charset(query->client_charset, 0), query->sql_mode, &converted);
    struct series_difference found;
    const bool may = !series_find_difference(&statement, query->database, versions, &found) || (!is_older && !found.is_silent);
    if (!may) {
        sql->error = ER_NOT_SUPPORTED_YET;
        snprintf(sql->message, sizeof sql->message, "it is DDL of MySQL %d.%d, and this server is MySQL %d.%d. %.*s %s", origin / 10000,
                 series_of(origin) % 100, server.version / 10000, series_of(server.version) % 100,
                 found.word.length < SHOWN_BYTES_MAX ? (int)found.word.length : SHOWN_BYTES_MAX, found.word.at, found.what);
    }
    text_free(&converted);
    if (!may && is_older) {
        node_fail("it is too old for write set %lld: %s. Upgrade MySQL here; the node then continues from the log", (long long)seqno,
                  sql->message);
        while (node_pause(SECOND)) { // from then on a write set that fails is left for the next start
        }
    }
    return may;
}
