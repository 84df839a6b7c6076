// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "voucher.h"

#include "base/whole_file.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static const char NAME[] = "carillon.state";
static const char GRASTATE[] = "grastate.dat";
static const char NONE[] = "none";

static void read_none(char *text) {
    if (strcmp(text, NONE) == 0) {
        *text = 0;
    }
}

struct voucher voucher_read(const char *directory) {
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/%s", directory, NAME);
    struct voucher voucher = {0};
    FILE *file = fopen(path, "re");
    if (!file) {
        return voucher;
    }
    char version[2] = "";
    const int fields = fscanf(file, "version: %1[12] history: %36s others: %16" SCNx64 " boot: %36s cloned: %36s %18" SCNd64 " own: %16"
                              SCNx64, version, voucher.history, &voucher.others, voucher.boot, voucher.cloned, &voucher.cloned_at,
                              &voucher.own);
    voucher.follows = *version == '2';
    if (fields != 6 + voucher.follows) {
        voucher = (struct voucher){0};
    }
    fclose(file);
    read_none(voucher.history);
    read_none(voucher.boot);
    read_none(voucher.cloned);
    return voucher;
}

int64_t voucher_read_copied(const char *directory, char history[UUID_TEXT_BYTES]) {
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/%s", directory, NAME);
    const bool is_new = access(path, F_OK) != 0;
    snprintf(path, sizeof path, "%s/%s", directory, GRASTATE);
    FILE *file = is_new ? fopen(path, "re") : NULL;
    int64_t seqno;
    if (!file || fscanf(file, "# GALERA saved state version: 2.1 uuid: %36s seqno: %18" SCNd64, history, &seqno) != 2) {
        seqno = WSREP_SEQNO_UNDEFINED;
    }
    if (file) {
        fclose(file);
    }
    return seqno;
}

static const char *or_none(const char *text) { return *text ? text : NONE; }

bool voucher_write(const char *directory, const struct voucher *voucher) {
    char content[256];
    char own[32] = "";
    if (voucher->follows) { // else the file stays one that earlier releases read
        snprintf(own, sizeof own, "own: %016" PRIx64 "\n", voucher->own);
    }
    snprintf(content, sizeof content, "version: %d\nhistory: %s\nothers: %016" PRIx64 "\nboot: %s\ncloned: %s %" PRId64 "\n%s",
             1 + voucher->follows, or_none(voucher->history), voucher->others, or_none(voucher->boot), or_none(voucher->cloned),
             voucher->cloned_at, own);
    return whole_file_replace(directory, NAME, content);
}

bool voucher_write_grastate(const char *directory, const char *history) {
    char content[160];
    snprintf(content, sizeof content, "# GALERA saved state\nversion: 2.1\nuuid:    %s\nseqno:   -1\nsafe_to_bootstrap: 0\n",
             history ? history : "");
    return whole_file_replace(directory, GRASTATE, history ? content : NULL);
}
