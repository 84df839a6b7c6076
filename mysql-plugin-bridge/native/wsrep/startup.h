// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// MariaDB waits for its group and for its snapshot in the middle of its start, where it can neither hear a signal nor give up. So the
// provider ends the process there. The storage engines are still closed, so nothing can be lost.
#ifndef CARILLON_STARTUP_H
#define CARILLON_STARTUP_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

struct provider;

struct startup {
    pthread_mutex_t lock;     // outermost; the thread that ends the process never gives it back
    _Atomic uint32_t is_over; // written under the lock
    _Atomic bool is_connecting;
    pthread_t thread;
    bool started;
};

// Looks for SIGTERM until startup_over, if the server of the calling thread blocks that signal.
void startup_watch(struct provider *p);
// The server is about to be told something that makes it go on, or give up. Does not return while the process is being ended.
void startup_hold(struct provider *p);
// The same, and from here on the server handles signals itself.
void startup_over(struct provider *p);
void startup_stop(struct provider *p);
// Leaves the group, lets the sidecar close its state, and ends the process. The server's snapshot script ends with it.
_Noreturn void startup_exit(struct provider *p, int status);
// The same, but the server then starts anew in this process. Its storage engines may be open if their data is given up.
_Noreturn void startup_restart(struct provider *p);

#endif
