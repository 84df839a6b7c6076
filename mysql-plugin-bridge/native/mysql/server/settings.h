// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The values of the system variables wsrep_*.
#ifndef CARILLON_MYSQL_SETTINGS_H
#define CARILLON_MYSQL_SETTINGS_H

#include "server.h"

enum { REJECT_NONE, REJECT_ALL, APPLIERS_MAX = 64 };
enum { STRICT_OFF, STRICT_PERMISSIVE, STRICT_ENFORCING };

struct settings {
    char *cluster_address;
    char *cluster_name;
    char *node_name;
    char *node_address;
    char *node_incoming_address;
    char *provider_options;
    char *sst_donor;
    char *sst_receive_address;
    uint64_t appliers;
    unsigned long reject_queries;
    unsigned long strict_mode;
    bool is_on; // there is a cluster's address; without one the server works as if it had no plugin
    bool new_cluster;
    bool auto_increment_control;
    bool snapshot_isolation;
    bool preserve_commit_order;
    bool desync;
    bool donor_rejects_queries;
};

extern struct settings settings;

// Whether commits keep the group's order, on which snapshots rest.
static inline bool settings_keep_order(void) { return settings.preserve_commit_order || settings.snapshot_isolation; }

// Of a client's session: wsrep_sync_wait, and what the plugin remembers from one hook to another.
enum session_value {
    SESSION_SYNC_WAIT,
    SESSION_BEGAN_AT,
    SESSION_CATCHES_UP_TO,
    SESSION_SAW_EMPTY_TABLE_AT, // not 0: its DDL is safe only if nobody has written to the table since that seqno
    SESSION_SUSPICIOUS_WARNINGS, // not 0: with so many warnings its DDL may have shortened a key
    SESSION_EARLIER_CONDITIONS, // its errors and warnings before that DDL
    SESSION_EARLIER_LONG_KEYS,  // those of them that were about a key that is too long
    SESSION_ID,                 // as in the process list, from its first command or statement on
    SESSION_LOCKED_WITH,        // it is under LOCK TABLES: see opening.c
    SESSION_TABLE_GLOBALS,      // not 0: its DDL has begun with these; see ddl_session.c
    SESSION_OWN_DEFAULT_ENGINE, // not 0: InnoDB stands in for this default_storage_engine while its DDL runs
    SESSION_OWN_PRINTING,       // see logged_definitions.c
    SESSION_DEFINES_OTHER_ENGINE, // its latest statement names a table that is not InnoDB
    SESSION_OWN_LOG_SETTINGS,   // see whole_rows.c
    SESSION_PREPARES_AS,        // its id while it prepares a statement, else 0
    SESSION_RUNS_PREPARED,
    SESSION_UNUSUAL_SETTINGS,   // those of opening.c with which its command may have opened tables
    SESSION_OPENS_SINCE,        // catalog_changes() when that was allowed
    SESSION_STATEMENT_BEGAN_AT, // failed_statements.c keeps these four
    SESSION_STATEMENT_FATE,
    SESSION_HAS_UNKNOWN_ROWS,
    SESSION_FAILED_RANGES,
    SESSION_RUNNING_STATEMENTS, // evaluation.c keeps the rest
    SESSION_STATEMENT_WRITES,
    SESSION_MODES_THAT_ONLY_WARN,
    SESSION_UNKNOWN_VARIABLES,
    SESSION_EARLIER_EVALUATIONS,
    SESSION_EVALUATION, // the first of EVALUATION_VARIABLES
    SESSION_VALUES = SESSION_EVALUATION + EVALUATION_VARIABLES
};
extern struct session_variable session_variables[SESSION_VALUES];
uint64_t *session_value(THD *thread, enum session_value which);

// Tells whether this start makes a new cluster.
bool settings_begin_cluster(void);
// 0 or 1; anything else is no truth value.
long long settings_truth_of(struct assigned *value);

#endif
