// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server does not replicate the rows of MyISAM, Aria and MEMORY. So a table that asks for one of these gets InnoDB, unless
// carillon.local_tables names it. The client's node decides, and sends the statement with the engine that it has chosen.
#ifndef CARILLON_GUARD_NEW_ENGINE_H
#define CARILLON_GUARD_NEW_ENGINE_H

#include "base/lexer.h"

struct provider;

// NULL: from now on all statements keep their engines.
void new_engine_serve(struct provider *p);
// Before the server parses that text, which may go on with further statements. Overwrites the options that InnoDB would reject.
void new_engine_drop_options(struct provider *p, void *session, struct statement statement);

#endif
