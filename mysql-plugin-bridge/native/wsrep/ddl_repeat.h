// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A DDL statement that was open when the last server crashed. The position includes it, and the data may not.
#ifndef CARILLON_DDL_REPEAT_H
#define CARILLON_DDL_REPEAT_H

#include "mariadb/ddl_record.h"
#include "mariadb/ddl_statement.h"
#include "session/ddl_report.h"

struct provider;

// One thread at a time uses it: the one that starts the provider, and then whichever has a view or a snapshot.
struct ddl_repeat {
    _Atomic enum ddl_record_state state; // the status reads it, too
    struct ddl_record record;
    struct ddl_statement statement;
    struct ddl_run run;
};

// Reads the record, before the sidecar hears of the server's position.
void ddl_repeat_find(struct provider *p);
void ddl_repeat_destroy(struct ddl_repeat *repeat);
// The order begins behind `position`, which the server is about to write. A later statement of that history comes from the log.
void ddl_repeat_begin_at(struct provider *p, const wsrep_gtid_t *position);
// The server has opened its engines: runs the statement again if its tables lack it.
void ddl_repeat_run(struct provider *p, void *recv_ctx);
// A snapshot has replaced the data.
void ddl_repeat_forget(struct provider *p);

#endif
