// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the guard does for each table that a client's statement locks. It hears of that lock before a row is changed, also through views,
// triggers and routines.
#ifndef CARILLON_GUARD_WRITE_RULES_H
#define CARILLON_GUARD_WRITE_RULES_H

#include "base/lexer.h"
#include "catalog.h"

#include <stdint.h>

struct provider;

// How often a statement has locked a table for a write that is not replicated: with wsrep_on=OFF, and because the table is local.
extern _Atomic uint64_t writes_with_wsrep_off;
extern _Atomic uint64_t writes_to_local_tables;

// False: the server lacks a variable.
bool write_rules_prepare(void);
void write_rules_lock(struct provider *p, void *session, struct object_name table, bool is_for_writing);
// The thread's statement has ended.
void write_rules_close_spoiled_tables(void *session, bool has_failed);
// That statement is about to run, and will get no lock of its own. The rules that depend on its text or on settings must look again.
void write_rules_look_again(struct provider *p, void *session, struct statement statement);
// Whether some applier has another div_precision_increment than the session.
bool write_rules_has_other_precision(void *session);
// Whether the session runs CREATE TABLE ... SELECT without generated columns. The catalog does not show a table while that fills it.
bool write_rules_create_plain_table(void *session);

#endif
