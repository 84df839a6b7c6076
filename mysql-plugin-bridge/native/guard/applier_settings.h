// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// An applier's session has the global settings of the time when it began, and those are meant for clients.
#ifndef CARILLON_GUARD_APPLIER_SETTINGS_H
#define CARILLON_GUARD_APPLIER_SETTINGS_H

// Lets the session wait and work whatever the global timeouts are. Unless it runs DDL, it also gets today's global values of the settings
// by which the node's clients compute virtual columns.
void applier_settings_correct(void *session);

#endif
