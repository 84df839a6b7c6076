// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "ddl_notes.h"

#include "base/frames.h"
#include "base/lease.h"
#include "base/park.h"
#include "base/provider.h"
#include "base/symbols.h"
#include "base/uuid.h"
#include "order/event.h"
#include "session/calls.h"
#include "session/identity.h"
#include "session/post.h"
#include "session/session.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#define ALTERED_VERB "altered"
#define NOTE_TIMEOUT (5 * SECOND)

static struct {
    void *(*session)(void);
    unsigned (*error_number)(const void *session);
    bool is_found;
} server;

static _Thread_local unsigned applier_error;
static _Thread_local bool is_applier_error_known;

// A server that was built for debugging aborts if it is asked for the error of a statement that has none.
static void find_symbols(void) {
    server.is_found = server_is_mariadb() && !server_is_debug_build() && symbol_bind(&server.session, SYMBOL_CURRENT_THD) &&
                      symbol_bind(&server.error_number, SYMBOL_THD_GET_ERROR_NUMBER);
}

// Sends and frees the frame. Returns whether the note is ordered.
static bool order(struct provider *p, struct frame_out *note) {
    struct call call = {0};
    const bool is_ordered = session_call(p, note, &call, now_ns() + NOTE_TIMEOUT) == WSREP_OK;
    call_clear(&call);
    frame_out_free(note);
    return is_ordered;
}

// By default the server hides the error from its provider: see wsrep_ignore_apply_errors.
static unsigned current_error(void) {
    static pthread_once_t looked_for = PTHREAD_ONCE_INIT;
    pthread_once(&looked_for, find_symbols);
    const void *session = server.is_found ? server.session() : NULL;
    return session ? server.error_number(session) : 0;
}

static struct frame_out note_of_failure(int64_t seqno, unsigned error) {
    struct frame_out note;
    frame_begin(&note, FRAME_DDL_FAILED, 0);
    frame_put_u64(&note, (uint64_t)seqno);
    frame_put_u32(&note, error);
    return note;
}

static void say_unrecorded(struct provider *p, int64_t seqno, unsigned error) {
    provider_log(p, WSREP_LOG_INFO, "DDL statement %lld has failed with error %u, and the group may have no record of that. A restore "
                 "that stops there needs --accept %lld", (long long)seqno, error, (long long)seqno);
}

void ddl_note_failure(struct provider *p, int64_t seqno) {
    const unsigned error = current_error();
    if (error == 0) {
        return;
    }
    struct frame_out note = note_of_failure(seqno, error);
    if (!order(p, &note)) {
        say_unrecorded(p, seqno, error);
    }
}

void ddl_keep_applier_error(void) {
    applier_error = current_error();
    is_applier_error_known = server.is_found;
}

bool ddl_error_of_thread(bool is_applier, unsigned *error) {
    *error = is_applier ? applier_error : current_error();
    return is_applier ? is_applier_error_known : server.is_found;
}

// The applier does not wait until the note is ordered, because earlier write sets may need it first.
void ddl_note_applier_failure(struct provider *p, const struct event *event) {
    const unsigned error = applier_error;
    applier_error = 0;
    is_applier_error_known = false;
    const wsrep_uuid_t own = session_id(p->session);
    if (error == 0 || !uuid_equal(&event->stid.node, &own)) {
        return;
    }
    struct frame_out note = note_of_failure(event->seqno, error);
    if (!session_post_frame(p, &note)) {
        say_unrecorded(p, event->seqno, error);
    }
    frame_out_free(&note);
}

bool ddl_note_request(struct provider *p, const char *request) {
    if (strncmp(request, ALTERED_VERB, strlen(ALTERED_VERB)) != 0 || !lease_is_held(p->lease, LEASE_UNFINISHED)) {
        return false;
    }
    const char *at = request + strlen(ALTERED_VERB);
    const size_t capacity = strlen(request);
    char database[LEASE_NAME_BYTES];
    char *statement = malloc(capacity);
    bool is_ordered = false;
    if (statement && lease_read_text(&at, database, sizeof database) && lease_read_text(&at, statement, capacity) && *at == 0) {
        struct frame_out note;
        frame_begin(&note, FRAME_ALTERED, 0);
        frame_put_text(&note, database);
        frame_put_text(&note, statement);
        is_ordered = order(p, &note);
    }
    free(statement);
    return is_ordered;
}
