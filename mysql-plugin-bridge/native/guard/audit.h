// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// An audit plugin within the provider's library, by which the guard hears of statements and of the tables that they lock. It needs no line
// in my.cnf, and carillon_guard=OFF there turns it off.
#ifndef CARILLON_GUARD_AUDIT_H
#define CARILLON_GUARD_AUDIT_H

#include "guard.h"

// The server loads its provider before it reads its list of built-in plugins, and that list gets longer here. Turns the protection
// write_guard off if it is too late for that, unless plugin_load_add has loaded the library already.
void audit_install(void);
// `host` is NULL when the provider goes.
void audit_serve(const struct guard_host *host);
bool audit_hears_statements(void);

#endif
