// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

// Preloaded into a server, it kills that server amid its next write of several transactions to the binary log. The file "tear" beside the
// data directory asks for that, and has the thousandths of the write that reach the log.

#include <limits.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { SEVERAL_TRANSACTIONS_BYTES = 1500 };

static bool is_binlog(int file) {
    char link[32];
    char path[PATH_MAX] = "";
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    return readlink(link, path, sizeof path - 1) > 0 && strstr(path, "/binlog.0") && !strstr(path, ".idx");
}

ssize_t write(int file, const void *bytes, size_t length) {
    FILE *order = length >= SEVERAL_TRANSACTIONS_BYTES && is_binlog(file) ? fopen("../tear", "re") : NULL;
    char thousandths[16];
    if (order && fgets(thousandths, sizeof thousandths, order)) {
        unlink("../tear");
        syscall(SYS_write, file, bytes, length * strtoul(thousandths, NULL, 10) / 1000);
        raise(SIGKILL);
    }
    if (order) {
        fclose(order);
    }
    return syscall(SYS_write, file, bytes, length);
}
