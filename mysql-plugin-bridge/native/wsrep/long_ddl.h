// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A DDL statement from its beginning to its end on this node. If it runs long, a thread of the provider opens it, so that write sets of
// other tables pass (docs/internals/long-ddl.md).
#ifndef CARILLON_LONG_DDL_H
#define CARILLON_LONG_DDL_H

#include "mariadb/ddl_record.h"
#include "mariadb/ddl_statement.h"
#include "session/ddl_report.h"

struct provider;

enum long_ddl_state {
    LONG_DDL_NONE,
    LONG_DDL_RUNNING,  // and has its place in the order
    LONG_DDL_OPEN,     // it has given that place back
    LONG_DDL_FINISHING // it has kept that place, and will not open any more
};

struct long_ddl {
    pthread_mutex_t lock; // held while the position is written, so that the statement does not write it at the same time
    pthread_cond_t changed;
    enum long_ddl_state state;
    // The statement's thread writes these before it starts the opener.
    struct ddl_run run;
    struct ddl_record record;
    struct ddl_statement statement;
    const char *obstacle;
    pthread_t opener;
    bool has_opener;
    // The opener writes these, and the statement's thread reads them when it has joined the opener.
    bool is_reported;
    bool is_recorded;
    bool has_spare_applier;
};

void long_ddl_init(struct long_ddl *ddl);
void long_ddl_destroy(struct long_ddl *ddl);
// The calling thread is about to run an isolated write set, whose names and data must stay until its end. `client` is its connection on
// this server, or NULL for an applier.
void long_ddl_begin(struct provider *p, const struct ddl_record *write_set, const uint64_t *client);
// The statement `seqno`, if it is one, is about to give its place in the commit order back.
void long_ddl_finish(struct provider *p, int64_t seqno);
// The same thread has run it, and has voted if it failed. It has not left the apply monitor yet.
void long_ddl_end(struct provider *p, int64_t seqno);
// Removes the record of a statement that has ended. If that fails, the node leaves.
void long_ddl_remove_record(struct provider *p, struct bytes names);

#endif
