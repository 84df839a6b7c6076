// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "local_tables.h"

#include "base/provider.h"
#include "system_tables.h"
#include "table_facts.h"
#include "write_set/binlog.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

enum { WRITTEN_MAX = 5 };

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct written {
    char database[NAME_BYTES]; // empty: the place is free
    char name[NAME_BYTES];
} written[WRITTEN_MAX];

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
        return LOCALITY_BY_DEFAULT;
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

enum locality local_tables_locality(struct provider *p, struct object_name table) {
    pthread_mutex_lock(&p->options.lock);
    const enum locality locality = local_tables_match(p->options.local_tables ? p->options.local_tables : "all", table);
    pthread_mutex_unlock(&p->options.lock);
    return locality;
}

bool local_tables_mode_replicates(int engine) {
    return engine == ENGINE_MYISAM ? system_tables_mode_has_myisam() : engine == ENGINE_ARIA && system_tables_mode_has_aria();
}

void local_tables_note_write(const struct provider *p, struct object_name table) {
    struct written *place = NULL;
    bool is_known = false;
    pthread_mutex_lock(&lock);
    for (struct written *each = written + WRITTEN_MAX; each-- > written;) {
        place = *each->database ? place : each;
        is_known |= strcmp(each->database, table.database) == 0 && strcmp(each->name, table.name) == 0;
    }
    const bool is_new = place && !is_known;
    if (is_new) {
        snprintf(place->database, NAME_BYTES, "%s", table.database);
        snprintf(place->name, NAME_BYTES, "%s", table.name);
    }
    pthread_mutex_unlock(&lock);
    if (is_new) {
        provider_log(p, WSREP_LOG_INFO, "A client writes %s.%s, whose engine is not replicated: only this node has those rows",
                     table.database, table.name);
    }
}

// A table that is dropped, converted or named in the option leaves the list.
static bool is_still_local(struct provider *p, struct object_name table) {
    const int engine = table_facts_read_engine(table);
    return engine != ENGINE_NONE && engine != ENGINE_INNODB && local_tables_locality(p, table) == LOCALITY_BY_DEFAULT;
}

void local_tables_describe(struct provider *p, struct text *out) {
    const size_t start = out->length;
    pthread_mutex_lock(&lock);
    for (struct written *each = written; each < written + WRITTEN_MAX; each++) {
        if (*each->database && is_still_local(p, (struct object_name){each->database, each->name})) {
            text_format(out, "%s %s.%s", out->length > start ? "," : "local_tables\tClients have written", each->database, each->name);
        } else {
            *each->database = 0;
        }
    }
    pthread_mutex_unlock(&lock);
    if (out->length > start && !out->failed) {
        for (char *at = out->at + start; (at = strpbrk(at, "\r\n"));) {
            *at = ' ';
        }
        text_format(out, ", and only this node has those rows. Convert such tables to InnoDB, or name them in carillon.local_tables.\n");
    }
}
