// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "saved_state.h"

#include "base/provider.h"
#include "base/uuid.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { LINE_BYTES = UUID_TEXT_BYTES + 24 };

static bool take_out_history(int fd) {
    static const char none[] = "00000000-0000-0000-0000-000000000000";
    static const char key[] = "\nuuid:";
    char text[512];
    const ssize_t length = pread(fd, text, sizeof text - 1, 0);
    if (length < 0) {
        return false;
    }
    text[length] = 0;
    char *at = strstr(text, key);
    if (!at) {
        return true; // it names none
    }
    at += sizeof key - 1;
    at += strspn(at, " ");
    if (strcspn(at, "\n") < sizeof none - 1) {
        return true;
    }
    // In its place, where there is room for it on a full disk, too.
    return pwrite(fd, none, sizeof none - 1, at - text) == (ssize_t)sizeof none - 1 && fdatasync(fd) == 0;
}

void saved_state_doubt(struct provider *p) {
    char *path = NULL;
    if (!p->args.data_dir || !*p->args.data_dir || asprintf(&path, "%s/grastate.dat", p->args.data_dir) < 0) {
        return;
    }
    const int fd = open(path, O_RDWR | O_CLOEXEC);
    if (fd < 0 ? errno != ENOENT : !take_out_history(fd)) {
        provider_log(p, WSREP_LOG_WARN, "%s cannot be written (%s): if this server ends before the group has voted, remove the file",
                     path, strerror(errno));
    }
    if (fd >= 0) {
        close(fd);
    }
    free(path);
}

static void path_of_false_positions(const struct provider *p, char path[PATH_MAX]) {
    snprintf(path, PATH_MAX, "%s/carillon.false-positions", p->args.data_dir);
}

// The line begins with its line break, so that it is whole also behind one that a crash has cut off.
static void write_line(const wsrep_gtid_t *position, char line[LINE_BYTES]) {
    char uuid[UUID_TEXT_BYTES];
    uuid_to_text(&position->uuid, uuid);
    snprintf(line, LINE_BYTES, "\n%s:%lld", uuid, (long long)position->seqno);
}

static bool append_durably(const char *path, const char *directory, const char *line) {
    const int file = open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
    const int parent = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    const bool ok = file >= 0 && parent >= 0 && write(file, line, strlen(line)) == (ssize_t)strlen(line) && fdatasync(file) == 0 &&
                    fsync(parent) == 0;
    if (file >= 0) {
        close(file);
    }
    if (parent >= 0) {
        close(parent);
    }
    return ok;
}

void saved_state_note_false_position(struct provider *p, int64_t seqno) {
    wsrep_gtid_t position = {.seqno = seqno};
    provider_group(p, &position.uuid);
    char line[LINE_BYTES];
    char path[PATH_MAX];
    write_line(&position, line);
    path_of_false_positions(p, path);
    if (!append_durably(path, p->args.data_dir, line)) {
        saved_state_doubt(p); // which needs no room on the disk
    }
}

bool saved_state_is_false_position(struct provider *p, const wsrep_gtid_t *position) {
    char wanted[LINE_BYTES];
    char path[PATH_MAX];
    write_line(position, wanted);
    path_of_false_positions(p, path);
    FILE *file = fopen(path, "re");
    if (!file) {
        return errno != ENOENT;
    }
    bool is_found = false;
    for (char line[LINE_BYTES]; !is_found && fgets(line, sizeof line, file);) {
        line[strcspn(line, "\n")] = 0;
        is_found = strcmp(line, wanted + 1) == 0;
    }
    is_found |= ferror(file) != 0;
    fclose(file);
    return is_found;
}

void saved_state_forget_false_positions(struct provider *p) {
    char path[PATH_MAX];
    path_of_false_positions(p, path);
    unlink(path);
}
