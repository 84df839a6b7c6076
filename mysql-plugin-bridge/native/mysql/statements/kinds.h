// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Every kind of statement that the server has, and what it means to the cluster. The server tells which one runs, so no text is read.
#ifndef CARILLON_MYSQL_KINDS_H
#define CARILLON_MYSQL_KINDS_H

#include <stdbool.h>

enum statement_kind {
    STATEMENT_UNKNOWN,      // is refused if it writes to the binary log; where that is too late, it is ordered against everything
    STATEMENT_LOCAL,        // reads, or acts on its session or on this server in a way that no write set depends on
    STATEMENT_ROWS,         // writes rows, which its transaction replicates
    STATEMENT_ROW_EVENTS,   // BINLOG does the same, but the server calls no hook before it
    STATEMENT_CONTAINER,    // runs other statements, each of which is judged by itself
    STATEMENT_PREPARE,      // opens the tables of another statement
    STATEMENT_SET,          // may set gtid_purged
    STATEMENT_RESET,        // may reset the GTIDs
    STATEMENT_XA_START,
    STATEMENT_REPLICA_START,
    STATEMENT_REPLICA_STOP,
    STATEMENT_IMPORT,       // makes tables of MyISAM's files
    STATEMENT_MASKING_POLICY, // is kept by a component of MySQL's Enterprise Edition
    STATEMENT_EXTENSION,    // installs or removes code on this server, which later write sets may need on all
    STATEMENT_UNREPLICATED, // defines what the server never writes to its binary log
    STATEMENT_MAINTENANCE,  // changes no data, and is of use on every node

    // The rest is DDL. All DDL is ordered against all other DDL, and each kind also against the writers of what its comment names.
    STATEMENT_TABLE,             // its tables, and their parents
    STATEMENT_TRIGGER,           // the trigger's table
    STATEMENT_DATABASE,          // all tables of the database
    STATEMENT_VIEW,              // all tables of the view's database
    STATEMENT_NEW_ROUTINE,       // all tables of the routine's database; its creator may get privileges on it
    STATEMENT_ROUTINE,           // all tables of the routine's database
    STATEMENT_ACCOUNT,           // the tables of database mysql
    STATEMENT_EVENT,             // nothing
    STATEMENT_TABLESPACE,        // nothing
    STATEMENT_LOADABLE_FUNCTION, // nothing
    STATEMENT_REFERENCE_SYSTEM   // everything, since a geometry in any row may name it
};

// Reads the server's names of its commands. Call it once, before the first statement.
void kinds_learn(void);
// The server keeps some statements from the sessions of plugins, such as ALTER INSTANCE. This allows all that appliers may have to run.
// Call it when the server has started.
void kinds_allow_to_appliers(void);
// `command` is the server's number for a statement, which differs between versions.
enum statement_kind kind_of_command(int command);
bool command_locks_tables(int command);
// UNLOCK TABLES, and BEGIN, which does the same.
bool command_unlocks_tables(int command);
bool command_begins_transaction(int command);
// Whether it ends the locks of a backup.
bool command_unlocks_server(int command);
// COMMIT, any ROLLBACK, and UNLOCK.
bool command_ends_work(int command);
// Returns the server's name for a statement that another vendor or a later version has added. Returns NULL for a known statement, and for
// the number that a session has between statements.
const char *name_of_unknown_command(int command);
#define UNKNOWN_COMMAND_REFUSAL \
    "Carillon does not know the statement '%s' of this build of MySQL, and cannot replicate it. With wsrep_on=OFF the statement runs on " \
    "this server alone"
static inline bool kind_is_ddl(enum statement_kind kind) { return kind >= STATEMENT_TABLE; }
static inline bool kind_has_body(enum statement_kind kind) {
    return kind == STATEMENT_TRIGGER || kind == STATEMENT_NEW_ROUTINE || kind == STATEMENT_EVENT || kind == STATEMENT_VIEW;
}

#endif
