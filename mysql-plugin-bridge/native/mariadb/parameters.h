// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The options as MariaDB 11 has them: a system variable for each.
#ifndef CARILLON_PARAMETERS_H
#define CARILLON_PARAMETERS_H

#include "base/wsrep_abi.h"

struct text;

// The statement that gives the variables of a server of series 11 the values in `changes`.
void parameters_statement(struct text *statement, const char *changes);
// Calls `cb` for each option that Galera has, with its value in `text`, until a call fails.
wsrep_status_t parameters_list(const char *text, wsrep_status_t (*cb)(const wsrep_parameter *, void *), void *ctx);

#endif
