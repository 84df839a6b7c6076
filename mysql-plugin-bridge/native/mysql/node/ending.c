// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "ending.h"

#include "base/descriptors.h"
#include "base/provider.h"
#include "node.h"
#include "position.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { ARGUMENTS_MAX = 1024 };

static _Atomic bool restarts;

void ending_restarts(void) { restarts = true; }

static void read_command_line(struct text *line) {
    const int fd = open("/proc/self/cmdline", O_RDONLY | O_CLOEXEC);
    char piece[4096];
    for (ssize_t length; fd >= 0 && (length = read(fd, piece, sizeof piece)) > 0;) {
        text_add(line, piece, (size_t)length);
    }
    if (fd >= 0) {
        close(fd);
    }
}

static void restart(void) {
    struct text line = {0};
    read_command_line(&line);
    char *arguments[ARGUMENTS_MAX + 1] = {0};
    for (size_t at = 0, count = 0; !line.failed && at < line.length && count < ARGUMENTS_MAX; at += strlen(line.at + at) + 1) {
        arguments[count++] = line.at + at;
    }
    // By its path: under the link's name the process would be called "exe". The server has changed to its data directory.
    char program[PATH_MAX] = "";
    const char *started_in = getenv("PWD");
    if (arguments[0] && readlink("/proc/self/exe", program, sizeof program - 1) > 0) {
        if (started_in && chdir(started_in) != 0) {
            server_log(WSREP_LOG_INFO, "Relative paths do not count from %s any more: %s", started_in, strerror(errno));
        }
        server_log(WSREP_LOG_INFO, "The server starts anew with the snapshot");
        sigset_t none;
        sigemptyset(&none);
        sigprocmask(SIG_SETMASK, &none, NULL);
        descriptors_close_from(STDERR_FILENO + 1);
        execv(program, arguments);
    }
    server_log(WSREP_LOG_ERROR, "The server has its snapshot, and cannot start itself anew (%s): start it", strerror(errno));
    text_free(&line);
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
