// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "restore_marker.h"

#include <stdlib.h>
#include <unistd.h>

bool restore_marker_is_own(void) { return getenv("CARILLON_SERVER_OF_RESTORE") != NULL; }

bool restore_marker_forbids_start(void) { return access("carillon.restore", F_OK) == 0 && !restore_marker_is_own(); }
