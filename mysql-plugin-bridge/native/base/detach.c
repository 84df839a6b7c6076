// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "detach.h"

#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

void child_detach(pid_t parent, sighandler_t on_term) {
    sigset_t none;
    sigemptyset(&none);
    for (int signal_number = 1; signal_number < NSIG; signal_number++) {
        struct sigaction standard = {.sa_handler = signal_number == SIGTERM ? on_term : SIG_DFL};
        sigaction(signal_number, &standard, NULL);
    }
    sigprocmask(SIG_SETMASK, &none, NULL);
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != parent) {
        _exit(126); // the server ended in between
    }
    // A session of its own: the terminal's signals are the server's, and where the kernel shares the processors by session (autogroup), it
    // has more of them than one of hundreds of clients has. Elsewhere its group can be given priority.
    setsid();
    const int null = open("/dev/null", O_RDONLY);
    if (null >= 0) {
        dup2(null, 0);
    }
}

char **environment_without(const char *start) {
    size_t count = 0;
    while (environ[count]) {
        count++;
    }
    char **kept = calloc(count + 1, sizeof *kept);
    for (size_t i = 0, to = 0; kept && i < count; i++) {
        if (strncmp(environ[i], start, strlen(start)) != 0) {
            kept[to++] = environ[i];
        }
    }
    return kept;
}
