// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A server that needs another start, and may have no service manager, starts itself anew within its process.
#ifndef CARILLON_RESTART_H
#define CARILLON_RESTART_H

// Runs the server's command line again. It returns only after a failure, whose reason is in errno.
void restart_process(void);

#endif
