// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// cost [--ordered] SECONDS CLIENTS DIRECTORY:PORT...: what a commit costs in the servers' processes, with servers that do nothing: all
// clients on the first of the providers in this process, each with rows of its own, the others apply. CPU time is of this
// process, sidecars are not counted. --ordered: as servers from 12.1 on commit, with a call-back in the order of the verdicts.
#include "bare_server.h"
#include "base/park.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>

enum { NODES_MAX = 4, CLIENTS_MAX = 64, DATA_LENGTH = 300 };

static struct bare servers[NODES_MAX];
static _Atomic bool stop;
static _Atomic int64_t committed;
static _Atomic int64_t latency;

static void *client(void *arg) {
    const uint64_t number = (uintptr_t)arg;
    const char bytes[DATA_LENGTH] = {0};
    const wsrep_buf_t data = {bytes, sizeof bytes};
    for (uint64_t i = 1; !atomic_load_explicit(&stop, memory_order_relaxed); i++) {
        const int64_t began = now_ns();
        bare_commit(&servers[0], number, number << 32 | i, number << 32 | i % 1000, &data);
        atomic_fetch_add_explicit(&latency, now_ns() - began, memory_order_relaxed);
        atomic_fetch_add_explicit(&committed, 1, memory_order_relaxed);
    }
    return NULL;
}

static void first_called(void *ctx) { ++*(int64_t *)ctx; }

static double cpu_us(const struct rusage *usage) {
    return (double)(usage->ru_utime.tv_sec + usage->ru_stime.tv_sec) * 1e6 + (double)(usage->ru_utime.tv_usec + usage->ru_stime.tv_usec);
}

int main(int count, char **args) {
    static int64_t calls; // one after the other
    static const wsrep_seq_cb_t sequence = {.ctx = &calls, .fn = first_called};
    if (count > 1 && strcmp(args[1], "--ordered") == 0) {
        bare_sequence = &sequence;
        count--;
        args++;
    }
    must(count > 3 && count - 3 <= NODES_MAX, "usage: cost [--ordered] SECONDS CLIENTS DIRECTORY:PORT...");
    const uintptr_t clients = (uintptr_t)atoi(args[2]);
    must(clients > 0 && clients <= CLIENTS_MAX, "clients");
    char url[64] = "gcomm://";
    for (int i = 3; i < count; i++) {
        const char *port = bare_init(&servers[i - 3], i - 3, args[i]);
        bare_connect(&servers[i - 3], url, i == 3);
        if (i == 3) {
            snprintf(url, sizeof url, "gcomm://127.0.0.1:%s", port);
        }
    }
    struct rusage before;
    struct rusage after;
    getrusage(RUSAGE_SELF, &before);
    pthread_t threads[CLIENTS_MAX];
    for (uintptr_t i = 0; i < clients; i++) {
        must(pthread_create(&threads[i], NULL, client, (void *)i) == 0, "thread");
    }
    const struct timespec pause = {.tv_sec = atoi(args[1])};
    nanosleep(&pause, NULL);
    atomic_store(&stop, true);
    for (uintptr_t i = 0; i < clients; i++) {
        pthread_join(threads[i], NULL);
    }
    getrusage(RUSAGE_SELF, &after);
    const double n = (double)committed;
    must(!bare_sequence || calls == committed, "one call a commit, none at the same time");
    printf("%d nodes, %d clients: %.0f commits/s, %.0f us each; %.1f us of CPU and %.2f context switches a commit, of all nodes\n",
           count - 3, (int)clients, n / atoi(args[1]), (double)latency / 1000 / n, (cpu_us(&after) - cpu_us(&before)) / n,
           (double)(after.ru_nvcsw + after.ru_nivcsw - before.ru_nvcsw - before.ru_nivcsw) / n);
    fflush(stdout);
    _exit(0); // what its threads are in is of no interest
}
