// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What MySQL tells of a session, and of those that keep it from a lock.
#ifndef CARILLON_MYSQL_SESSION_WAITS_H
#define CARILLON_MYSQL_SESSION_WAITS_H

struct sql;

// Answers the check for stalls, if it has asked.
void session_waits_answer_by(struct sql *sql);

#endif
