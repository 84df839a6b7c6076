// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "thread_meter.h"

#include "park.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

pid_t os_thread_id(void) {
    static _Thread_local pid_t id;
    if (!id) {
        id = (pid_t)syscall(SYS_gettid);
    }
    return id;
}

// Returns -1 if the thread has ended. This is the clock of pthread_getcpuclockid, which must not be called for a thread that may have.
static int64_t used_ns(pid_t thread) {
    enum { OF_THREAD = 4, OF_SCHEDULER = 2 };
    struct timespec ts;
    if (clock_gettime((clockid_t)(~(unsigned)thread << 3 | OF_THREAD | OF_SCHEDULER), &ts) != 0) {
        return -1;
    }
    return (int64_t)ts.tv_sec * 1000000000 + ts.tv_nsec;
}

// The state follows the thread's name, which stands in parentheses. Without /proc the processor time alone decides.
static enum thread_activity state_of(pid_t thread) {
    char text[64];
    snprintf(text, sizeof text, "/proc/self/task/%d/stat", (int)thread);
    const int fd = open(text, O_RDONLY | O_CLOEXEC);
    const ssize_t length = fd < 0 ? 0 : read(fd, text, sizeof text - 1);
    if (fd >= 0) {
        close(fd);
    }
    text[length > 0 ? length : 0] = 0;
    const char *name_end = strrchr(text, ')');
    const int state = name_end && name_end[1] ? name_end[2] : 'S';
    return state == 'R' ? THREAD_READY : state == 'D' ? THREAD_IN_IO : THREAD_SLEEPS;
}

enum thread_activity thread_meter_sample(struct thread_meter *meter, pid_t thread, int divisor) {
    const struct thread_meter before = *meter;
    *meter = (struct thread_meter){.thread = thread, .sampled_at = now_ns(), .used_ns = thread ? used_ns(thread) : -1};
    if (before.thread != thread || before.used_ns < 0 || meter->used_ns < 0) {
        return THREAD_UNKNOWN;
    }
    if ((meter->used_ns - before.used_ns) * divisor >= meter->sampled_at - before.sampled_at) {
        return THREAD_WORKS;
    }
    const enum thread_activity state = state_of(thread);
    return state == THREAD_IN_IO && meter->used_ns == before.used_ns ? THREAD_HANGS_IN_IO : state;
}

bool process_meter_sample(struct process_meter *meter, int divisor) {
    const struct process_meter before = *meter;
    struct timespec ts = {0};
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &ts);
    *meter = (struct process_meter){now_ns(), (int64_t)ts.tv_sec * 1000000000 + ts.tv_nsec};
    return before.sampled_at && (meter->used_ns - before.used_ns) * divisor >= meter->sampled_at - before.sampled_at;
}

static long number_after(const char *line, const char *name) {
    return strncmp(line, name, strlen(name)) == 0 ? strtol(line + strlen(name), NULL, 10) : 0;
}

// The load average would be a minute late.
bool machine_is_overloaded(void) {
    enum { THREADS_A_PROCESSOR = 2 };
    FILE *file = fopen("/proc/stat", "re");
    if (!file) {
        return false;
    }
    const long most = THREADS_A_PROCESSOR * sysconf(_SC_NPROCESSORS_ONLN);
    bool is_overloaded = false;
    for (char line[256]; fgets(line, sizeof line, file);) {
        is_overloaded |= number_after(line, "procs_running ") > most || number_after(line, "procs_blocked ") > 0;
    }
    fclose(file);
    return is_overloaded;
}
