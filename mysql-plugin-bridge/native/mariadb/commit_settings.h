// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The settings of MariaDB that decide what a commit writes, and when that reaches the disk. With another server all answers are false.
#ifndef CARILLON_COMMIT_SETTINGS_H
#define CARILLON_COMMIT_SETTINGS_H

#include <stdbool.h>
#include <stdint.h>

// That log also gets what the appliers commit, whatever log_slave_updates says.
bool server_has_binlog(void);
// Whether all nodes give a write set the same GTID, as with wsrep_gtid_mode.
bool server_has_cluster_gtids(void);
// A number that changes with the global settings that shape the events of rows.
uint64_t server_row_settings(void);
// Where the current session has that variable, or NULL. The search takes no lock, so it is for a server that is starting.
void *server_session_setting(const char *name);

// The rest needs open engines.

// Whether InnoDB forces its redo log to the disk for each transaction. With a binary log it does that in the prepare.
bool server_forces_redo(void);
// Whether each commit waits for the disk, for either log.
bool server_forces_commits(void);

#endif
