// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Settings of the server under which no write set may pass a DDL statement.
#ifndef CARILLON_DDL_SETTINGS_H
#define CARILLON_DDL_SETTINGS_H

#include <stdbool.h>

// Such a setting, as a clause behind "because"; NULL: there is none.
const char *ddl_settings_obstacle(bool passes_with_binlog);

#endif
