// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "lease.h"

#include "park.h"
#include "provider.h"
#include "text.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

enum { LONGEST_MS = 60000 };

void lease_init(struct lease *lease) { pthread_mutex_init(&lease->lock, NULL); }

void lease_destroy(struct lease *lease) { pthread_mutex_destroy(&lease->lock); }

static bool read_number(const char **at, int64_t *number) {
    if ((*at)[0] != ' ' || !isdigit((unsigned char)(*at)[1])) {
        return false;
    }
    char *end;
    errno = 0;
    *number = strtoll(*at, &end, 10);
    *at = end;
    return errno == 0;
}

bool lease_read_text(const char **at, char *text, size_t capacity) {
    if (strncmp(*at, " x", 2) != 0) {
        return false;
    }
    size_t length = 0;
    for (*at += 2; isxdigit((unsigned char)(*at)[0]) && isxdigit((unsigned char)(*at)[1]); *at += 2) {
        const long byte = strtol((const char[]){(*at)[0], (*at)[1], 0}, NULL, 16);
        if (byte == 0 || length == capacity - 1) {
            return false;
        }
        text[length++] = (char)byte;
    }
    text[length] = 0;
    return true;
}

bool lease_request(struct lease *lease, const char *request) {
    if (strncmp(request, LEASE_VERB, strlen(LEASE_VERB)) != 0) {
        return false;
    }
    const char *at = request + strlen(LEASE_VERB) - 1;
    struct lease_terms terms = {0};
    int64_t former;
    int64_t milliseconds;
    if (!read_number(&at, &former) || !read_number(&at, &terms.id) || !read_number(&at, &milliseconds) || !read_number(&at, &terms.flags) ||
        !read_number(&at, &terms.connection) || !read_number(&at, &terms.change) ||
        !lease_read_text(&at, terms.database, sizeof terms.database) || !lease_read_text(&at, terms.table, sizeof terms.table) ||
        *at != 0 || terms.id == 0 || milliseconds > LONGEST_MS) {
        return false;
    }
    pthread_mutex_lock(&lease->lock);
    const int64_t now = now_ns();
    if (lease->terms.id == former && (former == terms.id || now >= lease->terms.deadline)) {
        terms.deadline = now + milliseconds * MS;
        lease->terms = terms;
    }
    pthread_mutex_unlock(&lease->lock);
    return true;
}

static struct lease_terms terms_of(struct lease *lease) {
    pthread_mutex_lock(&lease->lock);
    const struct lease_terms terms = lease->terms;
    pthread_mutex_unlock(&lease->lock);
    return terms;
}

static void add_name(struct text *text, const char *name) {
    text_format(text, " x");
    for (const char *at = name; *at; at++) {
        text_format(text, "%02x", (unsigned char)*at);
    }
}

char *lease_status(struct lease *lease) {
    const struct lease_terms terms = terms_of(lease);
    if (terms.id == 0) {
        return NULL;
    }
    const int64_t left = terms.deadline - now_ns();
    struct text text = {0};
    text_format(&text, "%lld %lld %lld %lld", (long long)terms.id, (long long)(left > 0 ? (left + MS - 1) / MS : 0), (long long)terms.flags,
                (long long)terms.change);
    add_name(&text, terms.database);
    add_name(&text, terms.table);
    char *status = text.failed ? NULL : strdup(text.at);
    text_free(&text);
    return status;
}

bool lease_is_held(struct lease *lease, int flags) {
    const struct lease_terms terms = terms_of(lease);
    return now_ns() < terms.deadline && (terms.flags & flags) == flags;
}

bool lease_is_held_by(struct lease *lease, uint64_t connection) {
    const struct lease_terms terms = terms_of(lease);
    return now_ns() < terms.deadline && connection != 0 && (uint64_t)terms.connection == connection;
}

void lease_add_interrupted_table(struct lease *lease, struct text *name) {
    const struct lease_terms terms = terms_of(lease);
    if (terms.flags & (LEASE_UNFINISHED | LEASE_REBUILT) && now_ns() >= terms.deadline) {
        text_format(name, "%s.%s", terms.database, terms.table);
    }
}

bool lease_guards(struct lease *lease, uint64_t connection, struct lease_terms *terms) {
    *terms = terms_of(lease);
    const bool guards = terms->flags & LEASE_UNFINISHED || (terms->flags & LEASE_GUARDS && now_ns() < terms->deadline);
    return guards && !lease_is_held_by(lease, connection);
}

bool lease_refuses(struct lease *lease, uint64_t connection, const char *database, const char *table) {
    struct lease_terms terms;
    return lease_guards(lease, connection, &terms) && strcmp(database, terms.database) == 0 && strcmp(table, terms.table) == 0;
}
