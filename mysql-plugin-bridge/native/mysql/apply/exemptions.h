// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Global variables by which this server would refuse DDL that its origin has accepted. The cluster has committed that DDL, so an applier
// changes the variable, and tries again. Clients' DDL waits for its turn meanwhile, and gains nothing from it.
#ifndef CARILLON_MYSQL_EXEMPTIONS_H
#define CARILLON_MYSQL_EXEMPTIONS_H

#include "mysql/server/sql.h"

// Whether that error of DDL with that annotation may come from such a variable.
bool exemption_exists(unsigned error, const struct text *annotation);
// Changes the variables. `undo` gets the statement that restores them, if they are to be restored.
bool exemption_begin(struct sql *sql, unsigned error, struct text *undo);
// Keeps sql->error.
void exemption_end(struct sql *sql, struct text *undo);

#endif
