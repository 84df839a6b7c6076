// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Queries about one object of the catalog.
#ifndef CARILLON_TEMPLATE_H
#define CARILLON_TEMPLATE_H

#include "base/text.h"

// Adds `query`, in which %d stands for the database and %n for the name as strings, %b for the database as a name, and %t for both as a
// table's name. %% is a percent sign.
void template_fill(const char *query, const char *database, const char *name, struct text *sql);

#endif
