// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Each seqno of the group's history is a GTID, so data and position are one commit: docs/internals/mysql.md, "Position".
#ifndef CARILLON_MYSQL_POSITION_H
#define CARILLON_MYSQL_POSITION_H

#include "mysql/server/gtids.h"
#include "mysql/server/sql.h"

// At the start. The seqno is undefined where the server needs a snapshot. False: the server shuts down.
bool position_find(struct sql *sql, const char *directory, wsrep_gtid_t *position);
// The server's data is of this history, from a primary view on.
bool position_enter(struct sql *sql, const wsrep_uuid_t *history);
// Once a second: keeps carillon.state true, and commits empty transactions for seqnos that no applier was given.
void position_keep(struct sql *sql);
// The clone plugin is about to replace the data. False: see sql->error, or else the log.
bool position_clones(const wsrep_uuid_t *history);
// When that was, in milliseconds since 1970.
int64_t position_clone_began(void);
// That clone has not touched the data.
bool position_clone_refused(void);
// A write set could not be applied: its seqno must never be taken for one without work.
void position_freeze(void);
// The server has ended in order, so all is on the disk.
void position_closed(void);

// Adds the server's GTIDs that are of no history that it was a node of. False: see sql->message.
bool position_add_foreign(struct sql *sql, struct text *foreign);
// Around each commit with a source's GTID. False: carillon.state cannot be written, and the commit must not happen.
bool position_source_begins(void);
void position_source_ends(void);
// Whether that GTID is a seqno of the cluster.
bool position_is_of_history(const char *gtid);
// At the start of a server that is no node: the GTIDs that it gains from now on have not passed the group.
bool position_stands_alone(const char *data_directory);
// Whether an operator has given this server's data up with `carillon discard-data`.
bool position_is_discarded(void);

// Until it is called with NULL, the following functions mean this GTID of a source instead of a seqno, for the calling thread.
void position_substitute(const char *gtid);
// Has the session's next transaction take that seqno.
bool position_take(struct sql *sql, int64_t seqno);
// Whether the server has committed that seqno.
bool position_has(struct sql *sql, int64_t seqno);

// The same, but false where there is no substitute.
bool position_has_substitute(struct sql *sql, int64_t seqno);
// The number by which the server knows the history's uuid; 0 until one of the plugin's sessions has committed in it.
int position_source(void);
void position_learn_source(int source);

#endif
