// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "proxy_grants.h"

#include "digest/touched.h"
#include "server.h"
#include "sql/statement.h"

#include <stdio.h>
#include <string.h>

// The session has at least so much room for each part of its account.
enum { USER_BYTES = 384, HOST_BYTES = 256 };

static _Thread_local struct {
    void *session; // NULL: it has its own name
    char user[USER_BYTES];
    char host[HOST_BYTES];
} own;

static void rename_session(void *session, const char *user, const char *host) {
    snprintf((char *)mariadb.user(session, &(size_t){0}), USER_BYTES, "%s", user);
    snprintf((char *)mariadb.host(session, &(size_t){0}), HOST_BYTES, "%s", host);
}

void proxy_grants_allow(void *session, const struct query_event *found) {
    struct text names = {0};
    const char *user = NULL;
    const char *host = NULL;
    touched_add_proxied(&(struct ddl_text){found->body, found->query.database, found->query.user, found->query.host}, &names);
    if (names_next(&names, &user, &host)) {
        own.session = session;
        snprintf(own.user, sizeof own.user, "%s", mariadb.user(session, &(size_t){0}));
        snprintf(own.host, sizeof own.host, "%s", mariadb.host(session, &(size_t){0}));
        rename_session(session, user, host);
    }
    text_free(&names);
}

void proxy_grants_end(void) {
    if (own.session) {
        rename_session(own.session, own.user, own.host);
        own.session = NULL;
    }
}
