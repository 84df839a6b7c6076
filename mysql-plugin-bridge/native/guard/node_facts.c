// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "node_facts.h"

#include "base/park.h"

#include <pthread.h>
#include <string.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct text heard;
static _Atomic uint32_t changes;

void node_facts_hear(const char *lines, size_t length) {
    pthread_mutex_lock(&lock);
    text_clear(&heard);
    text_add(&heard, lines, length);
    pthread_mutex_unlock(&lock);
    changes++;
    unpark_all(&changes);
}

// The value of the next word with that name between `at` and `end`, or NULL. A blank or the end of its line follows it.
static const char *next_value(const char *at, const char *end, const char *name) {
    const size_t length = strlen(name);
    while ((at = memchr(at, ' ', (size_t)(end - at)))) {
        at++;
        if ((size_t)(end - at) > length && memcmp(at, name, length) == 0 && at[length] == '=') {
            return at + length + 1;
        }
    }
    return NULL;
}

static bool line_has(const char *at, const char *end, const char *name, const char *value) {
    while ((at = next_value(at, end, name))) {
        if (strcspn(at, " \n") == strlen(value) && memcmp(at, value, strlen(value)) == 0) {
            return true;
        }
    }
    return false;
}

bool node_facts_lack(const char *name, const char *value) {
    bool lack = false;
    pthread_mutex_lock(&lock);
    for (const char *line = heard.length > 0 ? heard.at : "", *end; !lack && (end = strchr(line, '\n')); line = end + 1) {
        lack = !line_has(line, end, name, value);
    }
    pthread_mutex_unlock(&lock);
    return lack;
}

void node_facts_add_level(struct text *facts) { text_format(facts, " guard_level=2"); }

bool node_facts_tell_of_first_release(void) { return node_facts_lack("guard_level", "2"); }

void node_facts_add_values(const char *name, struct text *values) {
    pthread_mutex_lock(&lock);
    for (const char *at = heard.at; heard.length > 0 && (at = next_value(at, heard.at + heard.length, name));) {
        text_add(values, at, strcspn(at, " \n"));
        text_add(values, "", 1);
    }
    pthread_mutex_unlock(&lock);
}

void node_facts_await(int64_t deadline) { park(&changes, changes, deadline); }
