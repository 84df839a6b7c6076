// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

// Preloaded into a process that has an argument .../data.carillon, it adds seconds to the time of day. Their number is in the first eight
// bytes of the file .../data.carillon.clock, which a test may change at any time.

#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static const volatile int64_t *seconds;

static void map_seconds(const char *state_directory)
{
    char path[PATH_MAX];
    if (snprintf(path, sizeof path, "%s.clock", state_directory) >= PATH_MAX) {
        abort();
    }
    const int file = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0644);
    if (file < 0 || ftruncate(file, sizeof *seconds) != 0) {
        perror(path);
        abort();
    }
    seconds = mmap(NULL, sizeof *seconds, PROT_READ, MAP_SHARED, file, 0);
    if (seconds == MAP_FAILED) {
        abort();
    }
    close(file);
}

static void __attribute__((constructor)) find_node(int count, char **arguments)
{
    for (int i = 1; i < count && !seconds; i++) {
        if (arguments[i][0] == '/' && strcmp(strrchr(arguments[i], '/'), "/data.carillon") == 0) {
            map_seconds(arguments[i]);
        }
    }
}

int clock_gettime(clockid_t clock_id, struct timespec *tp)
{
    static int (*_Atomic real)(clockid_t, struct timespec *);
    if (!real) {
        real = dlsym(RTLD_NEXT, "clock_gettime");
    }
    const int result = real(clock_id, tp);
    if (result == 0 && seconds && clock_id == CLOCK_REALTIME) {
        tp->tv_sec += *seconds;
    }
    return result;
}
