// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "whole_file.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

bool whole_file_read(const char *path, struct text *content) {
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK); // a named pipe must not keep a thread of the server waiting
    if (fd < 0) {
        return false;
    }
    char piece[16384];
    ssize_t length;
    text_add(content, "", 0);
    while ((length = read(fd, piece, sizeof piece)) > 0) {
        text_add(content, piece, (size_t)length);
    }
    const int error = length < 0 ? errno : content->failed ? ENOMEM : 0;
    close(fd);
    errno = error;
    return !error;
}

bool whole_file_replace(const char *directory, const char *name, const char *content) {
    char next[NAME_MAX];
    snprintf(next, sizeof next, "%s.tmp", name);
    const int place = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    const int fd = place >= 0 && content ? openat(place, next, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0640) : -1;
    bool ok = place >= 0;
    if (ok && content) {
        ok = fd >= 0 && dprintf(fd, "%s", content) == (int)strlen(content) && fsync(fd) == 0 && renameat(place, next, place, name) == 0;
    } else if (ok) {
        ok = unlinkat(place, name, 0) == 0 || errno == ENOENT;
    }
    ok = ok && fsync(place) == 0;
    const int error = errno;
    if (fd >= 0) {
        close(fd);
    }
    if (place >= 0) {
        close(place);
    }
    errno = error;
    return ok;
}
