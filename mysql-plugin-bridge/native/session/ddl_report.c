// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "ddl_report.h"

#include "base/frames.h"
#include "base/park.h"
#include "base/provider.h"
#include "calls.h"
#include "post.h"
#include "session.h"

#include <stdio.h>
#include <string.h>

#define CONSENT_TIMEOUT (3 * SECOND)

void ddl_report_init(struct ddl_report *report) {
    *report = (struct ddl_report){.seqno = -1, .promised = -1, .stopped_at = -1};
    pthread_mutex_init(&report->lock, NULL);
}

void ddl_report_destroy(struct ddl_report *report) { pthread_mutex_destroy(&report->lock); }

static struct ddl_report *lock(struct provider *p) {
    pthread_mutex_lock(&p->ddl_report->lock);
    return p->ddl_report;
}

static void encode_and_unlock(struct ddl_report *report, struct frame_out *out) {
    frame_begin(out, FRAME_LONG_DDL, 0);
    frame_put_u64(out, ++report->number);
    frame_put_u64(out, (uint64_t)report->seqno);
    frame_put_u8(out, (uint8_t)report->phase);
    frame_put_u64(out, (uint64_t)(((report->phase == DDL_ENDED ? report->ended_at : now_ns()) - report->began_at) / MS));
    frame_put_text(out, report->words);
    frame_put_text(out, report->obstacle);
    frame_put_u64(out, (uint64_t)report->promised);
    frame_put_u64(out, report->connection);
    frame_put_u64(out, (uint64_t)report->stopped_at);
    frame_put_u32(out, report->held_clients);
    pthread_mutex_unlock(&report->lock);
}

// A report that is lost with its connection is replaced by that of the next greeting.
static void post_and_unlock(struct provider *p) {
    struct frame_out out;
    encode_and_unlock(p->ddl_report, &out);
    if (p->session->takes_ddl) {
        session_post_frame(p, &out);
    }
    frame_out_free(&out);
}

static void enter(struct ddl_report *report, const struct ddl_run *run, enum ddl_phase phase, const char *obstacle) {
    report->seqno = run->seqno;
    report->phase = phase;
    report->began_at = run->began_at;
    report->ended_at = now_ns();
    report->stopped_at = -1;
    snprintf(report->words, sizeof report->words, "%s", run->words);
    snprintf(report->obstacle, sizeof report->obstacle, "%s", obstacle);
}

void ddl_report_phase(struct provider *p, const struct ddl_run *run, enum ddl_phase phase, const char *obstacle) {
    enter(lock(p), run, phase, obstacle);
    post_and_unlock(p);
}

bool ddl_report_open(struct provider *p, const struct ddl_run *run, char obstacle[OBSTACLE_MAX]) {
    struct ddl_report *report = lock(p);
    enter(report, run, DDL_OPEN, "");
    if (run->is_own) {
        report->promised = run->seqno;
        report->connection = run->connection;
    }
    struct frame_out out;
    encode_and_unlock(report, &out);
    struct call call = {0};
    const wsrep_status_t status = session_call(p, &out, &call, now_ns() + CONSENT_TIMEOUT);
    snprintf(obstacle, OBSTACLE_MAX, "%s", call.text ? call.text : "the sidecar has not answered");
    call_clear(&call);
    frame_out_free(&out);
    if (status == WSREP_NOT_ALLOWED) {
        ddl_report_withdraw_promise(p, run->seqno);
    }
    return status == WSREP_OK;
}

bool ddl_report_has_promised(struct provider *p, int64_t seqno) {
    const bool has_promised = lock(p)->promised >= seqno;
    pthread_mutex_unlock(&p->ddl_report->lock);
    return has_promised;
}

void ddl_report_withdraw_promise(struct provider *p, int64_t seqno) {
    struct ddl_report *report = lock(p);
    if (report->promised >= 0 && report->promised <= seqno) {
        report->promised = -1;
        post_and_unlock(p);
    } else {
        pthread_mutex_unlock(&report->lock);
    }
}

void ddl_report_held(struct provider *p, int change) {
    lock(p)->held_clients += (uint32_t)change;
    post_and_unlock(p);
}

void ddl_report_lock_holder(struct provider *p, int64_t seqno, uint64_t connection) {
    char obstacle[OBSTACLE_MAX] = "";
    if (connection) {
        snprintf(obstacle, sizeof obstacle, "it waits for a lock of connection %llu", (unsigned long long)connection);
    }
    struct ddl_report *report = lock(p);
    if (report->phase == DDL_OPEN && report->seqno == seqno && strcmp(report->obstacle, obstacle) != 0) {
        memcpy(report->obstacle, obstacle, sizeof obstacle);
        post_and_unlock(p);
    } else {
        pthread_mutex_unlock(&report->lock);
    }
}

bool ddl_report_stopped(struct provider *p, int64_t seqno) {
    struct ddl_report *report = lock(p);
    const bool is_first = report->stopped_at < 0;
    if (report->phase == DDL_OPEN && (is_first || seqno < report->stopped_at)) {
        report->stopped_at = seqno;
        post_and_unlock(p);
        return is_first;
    }
    pthread_mutex_unlock(&report->lock);
    return false;
}

bool ddl_report_greet(struct provider *p, int fd) {
    if (!p->session->takes_ddl) {
        return true;
    }
    struct frame_out out;
    encode_and_unlock(lock(p), &out);
    const bool is_written = frame_end(&out) && session_write(p->session, fd, &(struct iovec){out.bytes, out.length}, 1);
    frame_out_free(&out);
    return is_written;
}

void ddl_report_repeat(struct provider *p) {
    lock(p);
    post_and_unlock(p);
}
