// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "ddl_notes.h"

#include "base/frames.h"
#include "base/lease.h"
#include "base/park.h"
#include "base/provider.h"
#include "base/symbols.h"
#include "session/calls.h"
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

// A server that was built for debugging aborts if it is asked for the error of a statement that has none.
static void find_symbols(void) {
    server.is_found = server_is_mariadb() && !server_is_debug_build() && symbol_bind(&server.session, SYMBOL_CURRENT_THD) &&
                      symbol_bind(&server.error_number, SYMBOL_THD_GET_ERROR_NUMBER);
}

// Sends and frees the frame. Returns whether the note is ordered.
static bool order(struct provider *p, struct frame_out *note) {
    struct call call = {0};
    const bool is_ordered = p->session->takes_ddl_notes && session_call(p, note, &call, now_ns() + NOTE_TIMEOUT) == WSREP_OK;
    call_clear(&call);
    frame_out_free(note);
    return is_ordered;
}

// By default the server hides the error from its provider: see wsrep_ignore_apply_errors.
void ddl_note_failure(struct provider *p, int64_t seqno) {
    static pthread_once_t looked_for = PTHREAD_ONCE_INIT;
    pthread_once(&looked_for, find_symbols);
    const void *session = server.is_found ? server.session() : NULL;
    const unsigned error = session ? server.error_number(session) : 0;
    if (error == 0) {
        return;
    }
    struct frame_out note;
    frame_begin(&note, FRAME_DDL_FAILED, 0);
    frame_put_u64(&note, (uint64_t)seqno);
    frame_put_u32(&note, error);
    if (!order(p, &note)) {
        provider_log(p, WSREP_LOG_INFO, "DDL statement %lld has failed with error %u, and the group may have no record of that. A restore "
                     "that stops there needs --accept %lld", (long long)seqno, error, (long long)seqno);
    }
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
