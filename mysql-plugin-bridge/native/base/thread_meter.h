// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the kernel says of a thread of this process. It tells work from waiting without a word from the server.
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

enum thread_activity {
    THREAD_UNKNOWN, // this is the first sample of the thread, or it has ended
    THREAD_WORKS,   // it has used a processor for more than polling needs
    THREAD_READY,   // it has not, but waits for a processor
    THREAD_IN_IO,   // it has not, but waits for a disk
    THREAD_SLEEPS
};

// The kernel's number of the calling thread.
pid_t os_thread_id(void);
// What the thread has done since the meter's last sample. It works if it has used at least 1/`divisor` of that time.
enum thread_activity thread_meter_sample(struct thread_meter *meter, pid_t thread, int divisor);

#endif
