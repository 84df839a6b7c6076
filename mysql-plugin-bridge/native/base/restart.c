// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "restart.h"

#include "whole_file.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { ARGUMENTS_MAX = 1024 };

// Other threads may still use these descriptors, so only the kernel may close them, when it has ended those threads.
static void close_descriptors_at_exec(void) {
    DIR *descriptors = opendir("/proc/self/fd");
    for (const struct dirent *entry; descriptors && (entry = readdir(descriptors));) {
        const long fd = strtol(entry->d_name, NULL, 10);
        if (fd > STDERR_FILENO) {
            fcntl((int)fd, F_SETFD, FD_CLOEXEC);
        }
    }
    if (descriptors) {
        closedir(descriptors);
    }
}

void restart_process(void) {
    struct text line = {0};
    // By its path: under the link's name the process would be called "exe".
    char program[PATH_MAX] = "";
    if (whole_file_read("/proc/self/cmdline", &line) && readlink("/proc/self/exe", program, sizeof program - 1) > 0) {
        char *arguments[ARGUMENTS_MAX + 1] = {0};
        for (size_t at = 0, count = 0; at < line.length && count < ARGUMENTS_MAX; at += strlen(line.at + at) + 1) {
            arguments[count++] = line.at + at;
        }
        // The server has changed to its data directory. Where it may not go back, only a command line with relative paths fails.
        const char *started_in = getenv("PWD");
        (void)!(started_in && chdir(started_in));
        sigset_t none;
        sigemptyset(&none);
        sigprocmask(SIG_SETMASK, &none, NULL);
        close_descriptors_at_exec();
        execv(program, arguments);
    }
    const int error = errno;
    text_free(&line);
    errno = error;
}
