// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

// Preloaded into servers, it gives each a disk of its own on which a forced write takes DISK_US microseconds. Nothing is really forced.

#include <stdlib.h>
#include <unistd.h>

int fsync(int file) {
    (void)file;
    const char *microseconds = getenv("DISK_US");
    usleep(microseconds ? (useconds_t)strtoul(microseconds, NULL, 10) : 0);
    return 0;
}

int fdatasync(int file) { return fsync(file); }
