// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A table for which a client chooses MyISAM or MEMORY gets InnoDB, with a warning, unless carillon.local_tables names it.
#ifndef CARILLON_MYSQL_ENGINE_CHOICE_H
#define CARILLON_MYSQL_ENGINE_CHOICE_H

#include "mysql/server/server.h"

// Before the server parses the session's statement. The server looks the engine up while it parses, so the text itself is changed. So is
// that of DDL within a new procedure or event.
void engine_choice_correct_text(THD *thread);
// Before CREATE TABLE without an engine. False: the client has its error.
bool engine_choice_correct_default(THD *thread, const char *database, const char *table);
// After that statement the session has its own default again.
void engine_choice_restore_default(THD *thread);

#endif
