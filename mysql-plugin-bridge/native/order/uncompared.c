// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The file is not forced to the disk: that would double the cost of a small statement, and matters only on a node that differs and loses
// its power in the same moment.
#include "uncompared.h"

#include "base/provider.h"
#include "base/whole_file.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#define OUTCOMES_FILE "carillon.outcomes"

enum { VERSION = 1 };

void own_outcome_put(struct frame_out *out, const struct own_outcome *own) {
    frame_put_u64(out, (uint64_t)own->seqno);
    frame_put_u8(out, own->has_failed);
    frame_put_str(out, (const char *)own->bytes.at, own->bytes.length);
}

struct frame_in uncompared_records(const struct text *records) {
    const uint8_t *at = (const uint8_t *)records->at;
    return (struct frame_in){.at = at, .end = at ? at + records->length : NULL};
}

bool uncompared_next(struct frame_in *in, wsrep_uuid_t *history, struct own_outcome *own) {
    const uint8_t *start = in->at;
    if (in->at == in->end || frame_get_u8(in) != VERSION) {
        return false;
    }
    frame_get_uuid(in, history);
    *own = (struct own_outcome){.seqno = (int64_t)frame_get_u64(in)};
    own->has_failed = frame_get_u8(in) != 0;
    own->bytes.at = (const uint8_t *)frame_get_str(in, &own->bytes.length);
    const uint64_t checksum = in->failed ? 0 : XXH3_64bits(start, (size_t)(in->at - start));
    return frame_get_u64(in) == checksum && !in->failed;
}

static bool find_path(const struct provider *p, char path[PATH_MAX]) {
    return p->args.data_dir && *p->args.data_dir && snprintf(path, PATH_MAX, "%s/" OUTCOMES_FILE, p->args.data_dir) < PATH_MAX;
}

// The zero behind the text ends the records. To cut or remove the file would burden the file system's journal at each statement.
static bool write_file(const char *path, const struct text *records) {
    const bool is_empty = records->length == 0;
    const int file = open(path, O_WRONLY | O_CLOEXEC | (is_empty ? 0 : O_CREAT), 0600);
    const bool is_written = file >= 0 ? write(file, is_empty ? "" : records->at, records->length + 1) == (ssize_t)records->length + 1
                                      : is_empty && errno == ENOENT;
    const int error = errno;
    if (file >= 0) {
        close(file);
    }
    errno = error;
    return is_written;
}

// The caller has the lock.
static void store(struct provider *p) {
    char path[PATH_MAX];
    if (find_path(p, path) && !write_file(path, &p->uncompared)) {
        provider_log(p, WSREP_LOG_INFO, "%s cannot be written (%s). If the server crashes now, only the scrub compares its latest DDL "
                     "statement", path, strerror(errno));
    }
}

// Keeps the whole records other than that of `seqno`. The caller has the lock.
static void keep_others(struct provider *p, int64_t seqno) {
    struct text kept = {0};
    struct frame_in in = uncompared_records(&p->uncompared);
    wsrep_uuid_t history;
    struct own_outcome own;
    for (const uint8_t *start = in.at; uncompared_next(&in, &history, &own); start = in.at) {
        if (own.seqno != seqno) {
            text_add(&kept, start, (size_t)(in.at - start));
        }
    }
    text_free(&p->uncompared);
    p->uncompared = kept;
}

void uncompared_load(struct provider *p) {
    char path[PATH_MAX];
    pthread_mutex_lock(&p->vote_lock);
    if (p->uncompared.length == 0 && find_path(p, path) && whole_file_read(path, &p->uncompared)) {
        keep_others(p, WSREP_SEQNO_UNDEFINED);
    }
    pthread_mutex_unlock(&p->vote_lock);
}

void uncompared_add(struct provider *p, const wsrep_uuid_t *history, const struct own_outcome *own) {
    struct frame_out record = {0};
    frame_put_u8(&record, VERSION);
    frame_put(&record, history->data, sizeof history->data);
    own_outcome_put(&record, own);
    frame_put_u64(&record, record.failed ? 0 : XXH3_64bits(record.bytes, record.length));
    pthread_mutex_lock(&p->vote_lock);
    if (!record.failed) {
        text_add(&p->uncompared, record.bytes, record.length);
    }
    store(p);
    pthread_mutex_unlock(&p->vote_lock);
    frame_out_free(&record);
}

void uncompared_remove(struct provider *p, int64_t seqno) {
    pthread_mutex_lock(&p->vote_lock);
    keep_others(p, seqno);
    store(p);
    pthread_mutex_unlock(&p->vote_lock);
}

void uncompared_forget(struct provider *p) {
    pthread_mutex_lock(&p->vote_lock);
    text_free(&p->uncompared);
    store(p);
    pthread_mutex_unlock(&p->vote_lock);
}

void uncompared_copy(struct provider *p, struct text *records) {
    pthread_mutex_lock(&p->vote_lock);
    if (p->uncompared.length > 0) {
        text_add(records, p->uncompared.at, p->uncompared.length);
    }
    pthread_mutex_unlock(&p->vote_lock);
}
