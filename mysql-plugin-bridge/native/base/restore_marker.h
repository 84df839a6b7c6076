// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The file by which `carillon restore` keeps servers away from data that it has not finished.
#ifndef CARILLON_RESTORE_MARKER_H
#define CARILLON_RESTORE_MARKER_H

#include <stdbool.h>

// Whether a restore has started this server.
bool restore_marker_is_own(void);
// A server works in its data directory, so the marker is looked for there. The restore's own server passes.
bool restore_marker_forbids_start(void);

#endif
