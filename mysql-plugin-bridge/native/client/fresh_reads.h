// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A statement sees all that was acknowledged on any node before it began: docs/internals/locks.md, "Fresh reads". It waits once, at the
// first of these points that it passes. Each is called by the session's own thread.
#ifndef CARILLON_FRESH_READS_H
#define CARILLON_FRESH_READS_H

#include "base/lexer.h"
#include "client.h"

// Before the server looks at definitions and privileges. False: the statement has its error.
bool fresh_statement_begins(void *session, const struct statement *statement);
// The statement is about to lock a table, or the server asks for the wait.
enum wait_end fresh_statement_reads(void *session);
// Whether the text of the running statement has shown that it reads nothing.
bool fresh_statement_is_exempt(void);
void fresh_statement_ends(void);

// Before the server looks the account up. A node that is far behind lets the client in all the same, so that operators can get in. It ends
// that session if an account then turns out to have changed.
void fresh_login_begins(void *session);
// An applier has run DDL on accounts.
void fresh_note_account_change(void);

#endif
