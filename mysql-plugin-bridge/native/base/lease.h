// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The lease that `carillon alter` holds on each node while it changes a table node after node. It keeps a second command away, guards the
// table against other DDL, and drains the node. It expires unless the command renews it, so a command that is killed leaves no node
// drained. docs/internals/alter.md describes the request.
#ifndef CARILLON_LEASE_H
#define CARILLON_LEASE_H

#include <pthread.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// The first word of a request. It comes as the value of HOLD_OPTION, so that servers need no further variable.
#define LEASE_VERB "lease "
// What the client of refused DDL is told; it takes the database and the table.
#define LEASE_REFUSAL                                                                                                                      \
    "carillon alter has not finished its change of %s.%s, and other DDL on that table could make the nodes differ. Wait for the "          \
    "command, or run it again if it was interrupted"

enum {
    LEASE_GUARDS = 1,     // other DDL on the table is refused until the lease expires
    LEASE_UNFINISHED = 2, // and afterwards, too, since the nodes' definitions may differ
    LEASE_DRAINS = 4,     // endpoints send their clients to other servers until the lease expires
    LEASE_REBUILT = 8,    // only noted for the next command: this node has rebuilt the table
    LEASE_NAME_BYTES = 64 * 3 + 1
};

struct text;

struct lease_terms {
    int64_t id; // chosen by the command; 0 before the first lease
    int64_t deadline;
    int64_t flags;
    int64_t connection; // of the command's own DDL
    int64_t change;     // only noted for the next command: a hash of the statement
    char database[LEASE_NAME_BYTES];
    char table[LEASE_NAME_BYTES];
};

struct lease {
    pthread_mutex_t lock;
    struct lease_terms terms;
};

void lease_init(struct lease *lease);
void lease_destroy(struct lease *lease);
// Carries out "lease FORMER ID MILLISECONDS FLAGS CONNECTION CHANGE xDATABASE xTABLE", and never waits. The request is ignored unless the
// lease has the id FORMER, and is either the same command's or expired. Returns false if the request is malformed.
bool lease_request(struct lease *lease, const char *request);
// The value of the status variable wsrep_lease, from malloc: "ID MILLISECONDS FLAGS CHANGE xDATABASE xTABLE". NULL before the first lease.
char *lease_status(struct lease *lease);
// Whether a command holds the lease now, with all of `flags`.
bool lease_is_held(struct lease *lease, int flags);
// Whether the command that holds the lease runs its DDL in `connection`.
bool lease_is_held_by(struct lease *lease, uint64_t connection);
// Adds "DATABASE.TABLE" if a command has ended without finishing its change of that table.
void lease_add_interrupted_table(struct lease *lease, struct text *name);
// Whether DDL of `connection` is to be refused on any table, which is then the one in `terms`.
bool lease_guards(struct lease *lease, uint64_t connection, struct lease_terms *terms);
// Whether DDL of `connection` on that table is to be refused.
bool lease_refuses(struct lease *lease, uint64_t connection, const char *database, const char *table);
// Reads " xDIGITS" from a request. A text is hexadecimal there, since it may have any character that ends an option.
bool lease_read_text(const char **at, char *text, size_t capacity);

#endif
