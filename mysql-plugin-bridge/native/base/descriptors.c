// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "descriptors.h"

#include <fcntl.h>
#include <stdint.h>
#include <sys/syscall.h>
#include <unistd.h>

// The number of this system call on amd64 and arm64. glibc 2.28 has neither the function nor the number.
enum { CLOSE_RANGE = 436 };

struct entry { // as getdents64 gives it
    uint64_t inode;
    int64_t next;
    uint16_t length;
    uint8_t type;
    char name[];
};

static int number(const char *name) {
    int value = 0;
    for (; *name >= '0' && *name <= '9'; name++) {
        value = value * 10 + (*name - '0');
    }
    return *name ? -1 : value; // "." and ".."
}

// Only system calls: it runs between vfork and execve.
void descriptors_close_listed(int first) {
    const int directory = open("/proc/self/fd", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    _Alignas(struct entry) char buffer[1024];
    long length;
    while (directory >= 0 && (length = syscall(SYS_getdents64, directory, buffer, sizeof buffer)) > 0) {
        for (long at = 0; at < length;) {
            const struct entry *entry = (const struct entry *)(buffer + at);
            const int fd = number(entry->name);
            if (fd >= first && fd != directory) {
                close(fd);
            }
            at += entry->length;
        }
    }
    if (directory >= 0) {
        close(directory);
    }
}

// Kernels before 5.9 do not know close_range, nor do the system call filters of older container runtimes.
void descriptors_close_from(int first) {
    if (syscall(CLOSE_RANGE, (unsigned)first, ~0U, 0) != 0) {
        descriptors_close_listed(first);
    }
}
