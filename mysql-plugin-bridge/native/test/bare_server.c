// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "bare_server.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

int wsrep_loader(wsrep_t *w);

void must(bool ok, const char *what) {
    if (!ok) {
        fprintf(stderr, "failed: %s\n", what);
        abort();
    }
}

static void log_cb(wsrep_log_level_t level, const char *text) {
    if (level <= WSREP_LOG_WARN) {
        fprintf(stderr, "%s\n", text);
    }
}

static wsrep_cb_status_t connected_cb(void *ctx, const wsrep_view_info_t *view) {
    (void)ctx;
    (void)view;
    return WSREP_CB_SUCCESS;
}

static wsrep_cb_status_t view_cb(void *ctx, void *recv_ctx, const wsrep_view_info_t *view, const char *state, size_t length) {
    (void)ctx;
    (void)recv_ctx;
    (void)view;
    (void)state;
    (void)length;
    return WSREP_CB_SUCCESS;
}

static wsrep_cb_status_t apply_cb(void *recv_ctx, const wsrep_ws_handle_t *handle, uint32_t flags, const wsrep_buf_t *data,
                                  const wsrep_trx_meta_t *meta, wsrep_bool_t *exit_loop) {
    (void)flags;
    (void)data;
    (void)exit_loop;
    wsrep_t *w = &((struct bare *)recv_ctx)->w;
    must(w->commit_order_enter(w, handle, meta) == WSREP_OK && w->commit_order_leave(w, handle, meta, NULL) == WSREP_OK, "apply");
    return WSREP_CB_SUCCESS;
}

static wsrep_cb_status_t synced_cb(void *ctx) {
    atomic_store(&((struct bare *)ctx)->synced, true);
    return WSREP_CB_SUCCESS;
}

// All servers are in this process: the request is where the joiner is.
static wsrep_cb_status_t sst_request_cb(void *ctx, void **request, size_t *length) {
    *length = sizeof ctx;
    *request = malloc(*length);
    must(*request, "memory");
    memcpy(*request, &ctx, *length);
    return WSREP_CB_SUCCESS;
}

struct snapshot {
    struct bare *donor;
    struct bare *joiner;
};

static void *give(void *arg) {
    const struct snapshot *s = arg;
    wsrep_gtid_t at;
    s->donor->w.last_committed_id(&s->donor->w, &at);
    must(s->joiner->w.sst_received(&s->joiner->w, &at, NULL, 0) == WSREP_OK, "sst_received");
    must(s->donor->w.sst_sent(&s->donor->w, &at, 0) == WSREP_OK, "sst_sent");
    free(arg);
    return NULL;
}

static wsrep_cb_status_t sst_donate_cb(void *ctx, void *recv_ctx, const wsrep_buf_t *request, const wsrep_gtid_t *gtid,
                                       const wsrep_buf_t *state, wsrep_bool_t bypass) {
    (void)recv_ctx;
    (void)gtid;
    (void)state;
    (void)bypass;
    struct snapshot *s = malloc(sizeof *s);
    must(s, "memory");
    s->donor = ctx;
    memcpy(&s->joiner, request->ptr, sizeof s->joiner);
    pthread_t thread;
    must(pthread_create(&thread, NULL, give, s) == 0 && pthread_detach(thread) == 0, "thread");
    return WSREP_CB_SUCCESS;
}

const char *bare_init(struct bare *s, int number, char *place) {
    char *port = strrchr(place, ':');
    must(port, "a place is DIRECTORY:PORT");
    *port++ = 0;
    snprintf(s->data_dir, sizeof s->data_dir, "%s", place);
    snprintf(s->options, sizeof s->options, "carillon.sidecar=unix:%s/sidecar.sock;gmcast.listen_addr=tcp://127.0.0.1:%s", place, port);
    must(wsrep_loader(&s->w) == 0, "loader");
    const wsrep_gtid_t none = {.seqno = WSREP_SEQNO_UNDEFINED};
    char name[] = {'n', (char)('0' + number), 0};
    const struct wsrep_init_args args = {.app_ctx = s, .node_name = name, .node_address = "127.0.0.1", .data_dir = s->data_dir,
        .options = s->options, .proto_ver = 4, .state_id = &none, .logger_cb = log_cb, .connected_cb = connected_cb, .view_cb = view_cb,
        .sst_request_cb = sst_request_cb, .apply_cb = apply_cb, .sst_donate_cb = sst_donate_cb, .synced_cb = synced_cb};
    must(s->w.init(&s->w, &args) == WSREP_OK, "init");
    return port;
}

static void *receive(void *arg) {
    struct bare *s = arg;
    s->w.recv(&s->w, s);
    return NULL;
}

void bare_connect(struct bare *s, const char *url, bool bootstrap) {
    atomic_store(&s->synced, false);
    must(s->w.connect(&s->w, "bare", url, "", bootstrap) == WSREP_OK, "connect");
    for (int i = 0; i < BARE_APPLIERS; i++) {
        must(pthread_create(&s->appliers[i], NULL, receive, s) == 0, "thread");
    }
    const struct timespec pause = {.tv_nsec = MS / 5};
    while (!atomic_load(&s->synced)) {
        nanosleep(&pause, NULL);
    }
}

void bare_disconnect(struct bare *s) {
    must(s->w.disconnect(&s->w) == WSREP_OK, "disconnect");
    for (int i = 0; i < BARE_APPLIERS; i++) {
        pthread_join(s->appliers[i], NULL);
    }
}

const wsrep_seq_cb_t *bare_sequence;

wsrep_status_t wsrep_certify_v1(wsrep_t *w, wsrep_conn_id_t connection, wsrep_ws_handle_t *handle, uint32_t flags, wsrep_trx_meta_t *meta,
                                const wsrep_seq_cb_t *sequence);

void bare_commit(struct bare *s, uint64_t connection, uint64_t trx, uint64_t row, const wsrep_buf_t *data) {
    wsrep_t *w = &s->w;
    wsrep_ws_handle_t handle = {.trx_id = trx};
    const wsrep_buf_t parts[3] = {{"sbtest", 6}, {"sbtest1", 7}, {&row, sizeof row}};
    const wsrep_key_t key = {.key_parts = parts, .key_parts_num = 3};
    wsrep_trx_meta_t meta;
    must(w->append_key(w, &handle, &key, 1, WSREP_KEY_EXCLUSIVE, true) == WSREP_OK, "append_key");
    must(w->append_data(w, &handle, data, 1, WSREP_DATA_ORDERED, true) == WSREP_OK, "append_data");
    const uint32_t whole = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END;
    const wsrep_status_t status = bare_sequence ? wsrep_certify_v1(w, connection, &handle, whole, &meta, bare_sequence)
                                                : w->certify(w, connection, &handle, whole, &meta);
    must(status == WSREP_OK, "certify");
    must(w->commit_order_enter(w, &handle, &meta) == WSREP_OK, "enter");
    must(w->commit_order_leave(w, &handle, &meta, NULL) == WSREP_OK, "leave");
    must(w->release(w, &handle) == WSREP_OK, "release");
}
