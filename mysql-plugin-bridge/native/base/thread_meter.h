// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the kernel says of this process and its threads. It tells work from waiting without a word from the server.
#ifndef CARILLON_THREAD_METER_H
#define CARILLON_THREAD_METER_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

// Follows one thread from sample to sample.
struct thread_meter {
    pid_t thread; // 0: there has been no sample
    int64_t sampled_at;
    int64_t used_ns; // of the processor
};

struct process_meter {
    int64_t sampled_at; // 0: there has been no sample
    int64_t used_ns;
};

enum thread_activity {
    THREAD_UNKNOWN,     // this is the first sample of the thread, or it has ended
    THREAD_WORKS,       // it has used a processor for more than polling needs
    THREAD_READY,       // it has not, but waits for a processor
    THREAD_IN_IO,       // it has not, but waits for a disk
    THREAD_HANGS_IN_IO, // and has not run at all
    THREAD_SLEEPS
};

// The kernel's number of the calling thread.
pid_t os_thread_id(void);
// What the thread has done since the meter's last sample. It works if it has used at least 1/`divisor` of that time.
enum thread_activity thread_meter_sample(struct thread_meter *meter, pid_t thread, int divisor);
// Whether all threads together have worked so.
bool process_meter_sample(struct process_meter *meter, int divisor);
// Whether threads of the machine queue up for its processors, or any waits for a disk.
bool machine_is_overloaded(void);

#endif
