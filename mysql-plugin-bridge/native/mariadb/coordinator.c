// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// tc.log of the server, its coordinator of transactions that several engines take part in. It is there after every crash. A server whose
// first page of it is not what it wrote does not start, also where a snapshot has replaced all other data: that keeps files of this name.
#include "coordinator.h"

#include "base/provider.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const uint8_t MAGIC[] = {254, 0x23, 0x05, 0x74};
enum { ENDED = 'A' }; // in the place of its first byte, just before the server that ends in order removes the file

// The mark is on the disk before the first transaction is written there: so there is none in a file that is all zeros, or has no bytes,
// as a loss of power or a full disk leaves it.
static bool holds_nothing(int fd) {
    uint8_t page[4096];
    ssize_t length = read(fd, page, sizeof page);
    if (length >= (ssize_t)sizeof MAGIC && page[0] == ENDED && memcmp(page + 1, MAGIC + 1, sizeof MAGIC - 1) == 0) {
        return true;
    }
    while (length > 0) {
        for (ssize_t i = 0; i < length; i++) {
            if (page[i]) {
                return false;
            }
        }
        length = read(fd, page, sizeof page);
    }
    return length == 0;
}

void coordinator_forget(struct provider *p) {
    char *path = NULL;
    if (asprintf(&path, "%s/tc.log", p->args.data_dir) < 0) {
        return;
    }
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    const bool empty = fd >= 0 && holds_nothing(fd);
    if (fd >= 0) {
        close(fd);
    }
    if (empty && unlink(path) == 0) {
        provider_log(p, WSREP_LOG_INFO, "Removed the empty tc.log: the server does not start with it, and it never held a transaction");
    }
    free(path);
}
