// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "event_mark.h"

#include "base/uuid.h"
#include "base/whole_file.h"
#include "session/session.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/time.h>

#define MARK "shared-events"
#define RUNNING "running"

static const char *path_of(const struct provider *p, char path[PATH_MAX]) {
    snprintf(path, PATH_MAX, "%s/" MARK, p->session->state_dir);
    return path;
}

// A closed mark counts only for the data with which it was left. A server that has applied more since may have had release 1.0.0.
time_t event_mark_read(const struct provider *p, const wsrep_gtid_t *position) {
    char path[PATH_MAX];
    char history[UUID_TEXT_BYTES];
    uuid_to_text(&position->uuid, history);
    struct text mark = {0};
    struct stat file;
    time_t known_until = EVENT_MARK_NONE;
    if (whole_file_read(path_of(p, path), &mark) && mark.length > sizeof history && memcmp(mark.at, history, strlen(history)) == 0) {
        const char *end = mark.at + sizeof history;
        if (strcmp(end, RUNNING "\n") == 0) {
            known_until = stat(path, &file) == 0 ? file.st_mtime : EVENT_MARK_NONE;
        } else if (position->seqno <= strtoll(end, NULL, 10)) {
            known_until = EVENT_MARK_ALL;
        }
    }
    text_free(&mark);
    return known_until;
}

// NULL removes the file.
static void replace(struct provider *p, const char *end) {
    wsrep_uuid_t group;
    char history[UUID_TEXT_BYTES];
    char mark[2 * UUID_TEXT_BYTES];
    provider_group(p, &group);
    uuid_to_text(&group, history);
    snprintf(mark, sizeof mark, "%s:%s\n", history, end ? end : "");
    if (!whole_file_replace(p->session->state_dir, MARK, end ? mark : NULL)) {
        provider_log(p, WSREP_LOG_INFO, "Cannot write " MARK ", so the next start may enable its events once more: %s", strerror(errno));
    }
}

static struct {
    bool is_written, is_shared;
    time_t at;
} renewed;

void event_mark_renew(struct provider *p, bool is_shared) {
    char path[PATH_MAX];
    const time_t now = time(NULL);
    if (!renewed.is_written || is_shared != renewed.is_shared) {
        replace(p, is_shared ? RUNNING : NULL);
    } else if (is_shared && now != renewed.at) {
        (void)utimes(path_of(p, path), NULL); // an older time only costs statements
    }
    renewed.is_written = true;
    renewed.is_shared = is_shared;
    renewed.at = now;
}

void event_mark_close(struct provider *p) {
    char seqno[UUID_TEXT_BYTES - 2];
    snprintf(seqno, sizeof seqno, "%lld", (long long)monitor_reached(&p->apply));
    replace(p, seqno);
    renewed.is_written = false;
}
