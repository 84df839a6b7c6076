// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "local_tables.h"

#include "base/provider.h"
#include "system_tables.h"
#include "table_facts.h"
#include "write_set/binlog.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// It goes back only to the last star, so the time grows no faster than the product of the two lengths.
static bool matches(const char *pattern, const char *end, const char *name) {
    const char *behind_star = NULL;
    const char *name_at_star = NULL;
    while (*name || pattern < end) {
        if (pattern < end && *pattern == '`') {
            pattern++;
        } else if (pattern < end && *pattern == '*') {
            behind_star = ++pattern;
            name_at_star = name;
        } else if (pattern < end && *name && *pattern == *name) {
            pattern++;
            name++;
        } else if (behind_star && *name_at_star) {
            pattern = behind_star;
            name = ++name_at_star;
        } else {
            return false;
        }
    }
    return true;
}

enum locality local_tables_match(const char *list, struct object_name table) {
    if (strcasecmp(list, "all") == 0) {
        return LOCALITY_BY_ENGINE;
    }
    char name[2 * NAME_BYTES];
    snprintf(name, sizeof name, "%s.%s", table.database, table.name);
    for (const char *at = list; *at;) {
        at += strspn(at, ", \t\n");
        const char *next = at + strcspn(at, ",");
        const char *end = next;
        while (end > at && isspace((unsigned char)end[-1])) {
            end--;
        }
        if (matches(at, end, name)) {
            return LOCALITY_NAMED;
        }
        at = next;
    }
    return LOCALITY_FORBIDDEN;
}

// MariaDB's own suites keep tables of MyISAM on each node, and their tests replace the whole line of options. The variable is for them.
static const char *default_list(void) { return getenv("CARILLON_TEST_WITH_LOCAL_TABLES") ? "all" : "none"; }

enum locality local_tables_locality(struct provider *p, struct object_name table) {
    pthread_mutex_lock(&p->options.lock);
    const enum locality locality = local_tables_match(p->options.local_tables ? p->options.local_tables : default_list(), table);
    pthread_mutex_unlock(&p->options.lock);
    return locality;
}

bool local_tables_mode_replicates(int engine) {
    return engine == ENGINE_MYISAM ? system_tables_mode_has_myisam() : engine == ENGINE_ARIA && system_tables_mode_has_aria();
}
