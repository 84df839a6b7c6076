// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What MariaDB tells of a session, and of those that keep it from a metadata lock or a lock in InnoDB.
#ifndef CARILLON_SESSION_WAITS_H
#define CARILLON_SESSION_WAITS_H

struct provider;

// Answers the check for stalls, if it has asked.
void session_waits_answer(struct provider *p);

#endif
