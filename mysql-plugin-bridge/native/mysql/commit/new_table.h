// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A replica gets CREATE TABLE ... SELECT as a transaction: the definition, the rows and a commit. If that commit fails, the server drops
// the table while its table cache still has it open, and InnoDB aborts the process.
#ifndef CARILLON_NEW_TABLE_H
#define CARILLON_NEW_TABLE_H

struct observed;

// Before a commit is refused, this closes the table that its transaction has created, if any.
void new_table_close(const struct observed *observed);

#endif
