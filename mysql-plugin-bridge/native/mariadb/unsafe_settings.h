// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Refuses the settings of MariaDB 12 with which nodes would differ.
#ifndef CARILLON_UNSAFE_SETTINGS_H
#define CARILLON_UNSAFE_SETTINGS_H

#include <stdbool.h>

struct provider;

// Makes SET GLOBAL refuse these settings. Returns false, and logs why, if the server was started with one of them.
bool unsafe_settings_guard(const struct provider *p);

#endif
