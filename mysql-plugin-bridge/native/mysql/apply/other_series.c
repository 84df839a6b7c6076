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

static int origin_of(const struct text *annotation) {
    const char *said = annotation_value(annotation, "server_version");
    return said ? (int)strtol(said, NULL, 10) : server.version;
}

static struct version_range range_with(int origin) {
    return origin < server.version ? (struct version_range){origin, server.version} : (struct version_range){server.version, origin};
}

// A newer server tries what can only fail with an error.
static bool may_apply(struct sql *sql, int origin, const struct series_difference *found, int64_t seqno) {
    const bool is_older = server.version < origin;
    if (!is_older && !found->is_silent) {
        return true;
    }
    sql->error = ER_NOT_SUPPORTED_YET;
    snprintf(sql->message, sizeof sql->message, "it comes from MySQL %d.%d, and this server is MySQL %d.%d. %.*s %s", origin / 10000,
             series_of(origin) % 100, server.version / 10000, series_of(server.version) % 100,
             found->word.length < SHOWN_BYTES_MAX ? (int)found->word.length : SHOWN_BYTES_MAX, found->word.at, found->what);
    if (is_older) {
        node_fail("it is too old for write set %lld: %s. Upgrade MySQL here; the node then continues from the log", (long long)seqno,
                  sql->message);
        while (node_pause(SECOND)) { // from then on a write set that fails is left for the next start
        }
    }
    return false;
}

bool other_series_may_run(struct sql *sql, const struct query *query, const struct text *annotation, int64_t seqno) {
    const int origin = origin_of(annotation);
    struct text converted = {0};
    const struct statement statement = names_readable(query->text, server.charset(query->client_charset, 0), query->sql_mode, &converted);
    struct series_difference found;
    const bool may =
        !series_find_difference(&statement, query->database, range_with(origin), &found) || may_apply(sql, origin, &found, seqno);
    text_free(&converted);
    return may;
}

bool other_series_may_compute(struct sql *sql, const struct text *annotation, int64_t seqno) {
    const char *words = annotation_value(annotation, "changed_words");
    const int origin = origin_of(annotation);
    struct series_difference found;
    return !words || !series_find_changed_word(words, range_with(origin), &found) || may_apply(sql, origin, &found, seqno);
}
