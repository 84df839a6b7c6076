// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// How a digest reads the server. Each kind of server has its own sessions for that.
#ifndef CARILLON_DIGEST_SERVER_READER_H
#define CARILLON_DIGEST_SERVER_READER_H

#include <stdbool.h>
#include <stdint.h>

enum { READER_FIELDS = 40 };

// There are READER_FIELDS fields. One that is NULL or missing is empty.
typedef void reader_row(void *context, const char *const *fields);

struct server_reader {
    // Returns the number of the error, or 0. It must not wait long for a lock, since the node's order stands still meanwhile.
    unsigned (*select)(void *session, const char *query, reader_row *row, void *context);
    void *session;
    bool is_mariadb;
    bool is_beside_client; // of MySQL, which may still have the locks of its statement
    uint32_t version; // as 101119
    // Whether the operator lets each node have its own rows in that table. May be NULL.
    bool (*is_local)(void *context, const char *database, const char *table);
    // The session has opened a table whose expressions assign a user variable. May be NULL.
    void (*has_opened_assignment)(void *context);
    void *context;
};

#endif
