// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Turns the events of a write set into statements, and runs them as one transaction under the GTID of its seqno.
#ifndef CARILLON_MYSQL_REPLAY_H
#define CARILLON_MYSQL_REPLAY_H

#include "mysql/server/sql.h"
#include "write_set/binlog.h"

struct replayer {
    uint32_t told_session; // the one that has the description of the format
    bool has_defined;      // the latest write set had a statement
    _Atomic bool runs_ddl; // and that is no maintenance
    bool has_logged_cascades; // its origin has logged whatever its foreign keys have changed
    bool skips_foreign_keys;  // the caller wants such rows applied without checks of foreign keys
    struct text maps;      // of the origin's statement whose rows come
    struct text piece;     // events for the next BINLOG statement
    size_t last_rows;      // where the piece's last rows event begins, and where it ends
    size_t rows_end;
    struct text annotation; // the fields of the latest one
    bool is_annotated;      // the session has variables of an annotation
    bool tolerates;         // rows may be missing, or be there already
    bool piece_has_text;    // it begins with the text of the origin's statement
    struct text next_text;  // the event with the text of the statement whose rows come
    struct text globals;    // see globals.h
    struct text statement;
};

// False: see sql->error, and call replay_undo before the next one.
bool replay(struct replayer *replayer, struct sql *sql, struct bytes events, int64_t seqno);
void replay_undo(struct replayer *replayer, struct sql *sql);
// After the last try of a write set, with its error or 0. If it is DDL, this compares its outcome with the origin's.
void replay_settle(int64_t seqno, unsigned error);
void replay_free(struct replayer *replayer);

#endif
