// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The system variables wsrep_*, under the names that servers with wsrep patches have, and what SET does with them.
#ifndef CARILLON_MYSQL_SYSTEM_VARIABLES_H
#define CARILLON_MYSQL_SYSTEM_VARIABLES_H

extern void *settings_variables[];

// From now on wsrep_provider_options shows all options in force.
void settings_show_options(void);

#endif
