// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "ending.h"

#include "base/provider.h"
#include "base/restart.h"
#include "node.h"
#include "position.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

static _Atomic bool restarts;

void ending_restarts(void) { restarts = true; }

static void restart(void) {
    server_log(WSREP_LOG_INFO, "The server starts anew with the snapshot");
    restart_process();
    server_log(WSREP_LOG_ERROR, "The server has its snapshot, and cannot start itself anew (%s): start it", strerror(errno));
}

static void at_exit(int status, void *context) {
    (void)context;
    if (status == EXIT_SUCCESS) {
        position_closed();
    }
    if (node_has_failed()) {
        _exit(EXIT_FAILURE); // which service managers take for "do not start it again"
    }
    if (restarts) {
        restart();
    }
}

void ending_prepare(void) { on_exit(at_exit, NULL); }
