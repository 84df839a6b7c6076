// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Makes an account for the joiner's clone plugin, tells the joiner, and removes the account when that has hung up.
#include "mysql/node/node.h"
#include "snapshot.h"
#include "wsrep/api.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

enum { PATIENCE_MS = 10000, LOOK_MS = 100 };

// The provider asks for one donation at a time.
static struct sql_thread donor;
static struct snapshot_request request;
static wsrep_gtid_t began_at;

static bool await(int fd, short events) {
    while (!node_is_stopping()) {
        if (poll(&(struct pollfd){.fd = fd, .events = events}, 1, LOOK_MS) > 0) {
            return true;
        }
    }
    return false;
}

static bool send_all(int fd, const struct text *text) {
    for (size_t at = 0; at < text->length;) {
        const ssize_t sent = await(fd, POLLOUT) ? send(fd, text->at + at, text->length - at, MSG_NOSIGNAL | MSG_DONTWAIT) : -1;
        if (sent < 0) {
            return false;
        }
        at += (size_t)sent;
    }
    return !text->failed;
}

// The catalog ends with a zero. A joiner of release 1.0.0 reads none, and hangs up when its server restarts.
static void send_catalog(struct sql *sql, int fd) {
    struct text catalog = {0};
    if (snapshot_add_catalog(sql, &catalog)) {
        text_add(&catalog, "", 1);
        send_all(fd, &catalog);
    } else {
        server_log(WSREP_LOG_WARN, "The catalog for a copy of this node cannot be read: %s", sql->message);
    }
    text_free(&catalog);
}

// 0, or a code for the joiner's log.
static int serve_joiner(struct sql *sql, const char *executed) {
    const char *reason = NULL;
    const int fd = address_connect(&request.address, PATIENCE_MS, &reason);
    if (fd < 0) {
        server_log(WSREP_LOG_ERROR, "SST failed: cannot reach the joiner at %s (%s). That is its wsrep_sst_receive_address",
                   request.address.text, reason);
        return -EHOSTUNREACH;
    }
    struct text word = {0};
    text_format(&word, "%s %s %s", request.greeting, address_for_clients()->text, executed);
    text_add(&word, "", 1);
    char answer = 0;
    const bool is_done = send_all(fd, &word) && await(fd, POLLIN) && recv(fd, &answer, 1, 0) == 1 && answer == SNAPSHOT_DONE;
    text_free(&word);
    if (is_done) {
        send_catalog(sql, fd);
    }
    close(fd);
    server_log(WSREP_LOG_INFO, "The joiner at %s has %s the snapshot", request.address.text, is_done ? "taken" : "given up");
    return is_done ? 0 : -ECONNRESET;
}

static void donate(struct sql *sql, void *context) {
    (void)context;
    char *executed = snapshot_account_create(sql, &request) ? sql_value(sql, "SELECT @@global.gtid_executed") : NULL;
    if (!executed) {
        server_log(WSREP_LOG_ERROR, "SST failed: this server cannot make an account for the joiner: %s", sql->message);
    }
    const int code = executed ? serve_joiner(sql, executed) : -ECANCELED;
    free(executed);
    if (!snapshot_account_drop(sql, &request)) {
        server_log(WSREP_LOG_WARN, "The joiner's account stays until this server starts again: %s", sql->message);
    }
    provider_sst_sent(node_wsrep(), &began_at, code);
}

wsrep_cb_status_t snapshot_donate(void *context, void *applier, const wsrep_buf_t *asked, const wsrep_gtid_t *state_id,
                                  const wsrep_buf_t *state, wsrep_bool_t bypass) {
    (void)context, (void)applier, (void)state, (void)bypass;
    sql_thread_join(&donor);
    if (!snapshot_read_request(asked->ptr, asked->len, &request)) {
        server_log(WSREP_LOG_ERROR, "SST failed: the joiner is no stock MySQL server, and this one gives only clones");
        return WSREP_CB_FAILURE;
    }
    began_at = *state_id;
    return sql_thread_start(&donor, donate, NULL) ? WSREP_CB_SUCCESS : WSREP_CB_FAILURE;
}

void donor_stop(void) { sql_thread_join(&donor); }
