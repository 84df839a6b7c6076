// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Runs all statements of a plugin's thread at one address of its stack, below everything else that the thread does.
//
// For each statement of a plugin the server makes a protocol object on the stack. SHOW PROCESSLIST of MySQL 8.4.2 calls that
// object from another thread, and no lock keeps the statement from ending meanwhile. If anything else has been written there, the server
// crashes. At a fixed address a late reader finds the former object or the next one, and both give the same answers.
#ifndef CARILLON_MYSQL_STATEMENT_STACK_H
#define CARILLON_MYSQL_STATEMENT_STACK_H

// A thread's first call fixes the address, so it must come from the top of the stack. Calls do not nest.
void statement_stack_run(void (*work)(void *context), void *context);

#endif
