// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Waits for a donor's word, and clones that server. The server then restarts with the donor's data, and joins from the log.
#include "base/park.h"
#include "mysql/node/ending.h"
#include "mysql/node/membership.h"
#include "mysql/node/node.h"
#include "mysql/node/position.h"
#include "mysql/server/errand.h"
#include "snapshot.h"
#include "wsrep/copy_source.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>

#define WORD_PATIENCE (5 * SECOND)
#define CATALOG_PATIENCE (600 * SECOND)

enum { LOOK_MS = 100, WORD_BYTES_MAX = 1 << 20 };

struct cloning {
    struct sql_thread thread;
    struct address donor;
    _Atomic bool is_over;
    unsigned error;
    char message[512];
};

static struct sql_thread joiner;
static struct snapshot_request request;
static int listener = -1;
static struct text failed_donors; // their addresses, each between blanks

static bool is_readable(int fd) { return poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, LOOK_MS) > 0; }

// The greeting, the donor's address, its GTIDs, and a zero. False: whoever has connected is no donor.
static bool read_word(int fd, struct text *word) {
    const int64_t until = now_ns() + WORD_PATIENCE;
    while (now_ns() < until && !node_is_stopping() && word->length < WORD_BYTES_MAX && !word->failed) {
        char piece[4096];
        if (is_readable(fd)) {
            const ssize_t length = recv(fd, piece, sizeof piece, 0);
            if (length <= 0) {
                return false;
            }
            text_add(word, piece, (size_t)length);
            if (piece[length - 1] == 0) {
                return !word->failed && word->length > SECRET_DIGITS && memcmp(word->at, request.greeting, SECRET_DIGITS) == 0;
            }
        }
    }
    return false;
}

// The server shuts down meanwhile, and waits for this thread. A donor of release 1.0.0 hangs up without a catalog.
static void receive_catalog(int fd) {
    struct text catalog = {0};
    bool is_open = true;
    bool is_whole = false;
    for (const int64_t until = now_ns() + CATALOG_PATIENCE; is_open && !is_whole && now_ns() < until;) {
        char piece[16384];
        if (is_readable(fd)) {
            const ssize_t length = recv(fd, piece, sizeof piece, 0);
            is_open = length > 0;
            text_add(&catalog, piece, is_open ? (size_t)length : 0);
            is_whole = is_open && piece[length - 1] == 0;
        }
    }
    if (is_whole && !catalog.failed) {
        snapshot_keep_catalog(catalog.at);
    }
    text_free(&catalog);
}

// A snapshot would destroy what only this server has.
static bool has_nothing_to_lose(struct sql *sql, const char *donors_gtids) {
    struct text foreign = {0};
    struct text theirs = {0};
    text_quote(&theirs, '\'', donors_gtids);
    char *lost = position_add_foreign(sql, &foreign) && !foreign.failed && !theirs.failed
                     ? sql_value(sql, "SELECT REPLACE(GTID_SUBTRACT('%s', %s), CHAR(10), '')", foreign.at, theirs.at)
                     : NULL;
    const bool ok = lost && !*lost;
    if (!lost) {
        node_fail("its GTIDs cannot be compared with the donor's: %s", sql->message);
    } else if (!ok) {
        node_fail("it has transactions that the cluster lacks (%.300s), and a snapshot would destroy them. To give them up, start the "
                  "server once with --wsrep-cluster-address= and run %s", lost,
                  server.version < 80200 ? "RESET MASTER" : "RESET BINARY LOGS AND GTIDS");
    }
    free(lost);
    text_free(&foreign);
    text_free(&theirs);
    return ok;
}

static void run_clone(struct sql *sql, void *context) {
    struct cloning *cloning = context;
    struct text host = {0};
    struct text listed = {0};
    text_quote(&host, '\'', cloning->donor.host);
    text_format(&listed, "CONCAT(%s, ':%u')", host.failed ? "" : host.at, cloning->donor.port);
    if (sql_run(sql, "SET GLOBAL clone_valid_donor_list = %s", listed.failed ? "" : listed.at)) {
        sql_run(sql, "CLONE INSTANCE FROM '" SNAPSHOT_ACCOUNT "%.*s'@%s:%u IDENTIFIED BY '%s'", SNAPSHOT_ACCOUNT_DIGITS, request.greeting,
                host.at, cloning->donor.port, request.password);
    }
    text_free(&host);
    text_free(&listed);
    cloning->error = sql->error;
    memcpy(cloning->message, sql->message, sizeof cloning->message);
    cloning->is_over = true;
}

// The clone plugin would wait for minutes for a donor that is gone. Tells whether that hung up.
static bool await_clone(struct cloning *cloning, int fd) {
    bool is_gone = false;
    while (!cloning->is_over) {
        is_gone |= is_readable(is_gone ? -1 : fd);
        if (is_gone && !cloning->is_over && cloning->thread.sql.id) {
            errand_disconnect(cloning->thread.sql.id);
        }
    }
    sql_thread_join(&cloning->thread);
    return is_gone || is_readable(fd);
}

// Donors differ in version, plugins and settings. The group chooses the same one again only when it has no other.
static bool fails_for_the_first_time(const struct address *donor) {
    char word[sizeof donor->text + 2];
    snprintf(word, sizeof word, " %s ", donor->text);
    const bool is_first = !failed_donors.at || !strstr(failed_donors.at, word);
    text_format(&failed_donors, "%s", word);
    return is_first && !failed_donors.failed;
}

// The clone plugin gives the error of its login only as text. MySQL hides that an account is unknown behind an authentication plugin
// that it picks by the name, so the same mistake gives "Access denied" or "Plugin ... is not loaded".
static const char *advice_for(const struct cloning *cloning) {
    const bool is_login_refused = strstr(cloning->message, "Connect failed: 1045 ") || strstr(cloning->message, "Connect failed: 1524 ");
    return is_login_refused ? ". The server at that address refuses the account that the donor has made, and may be another server. "
                              "Check wsrep_node_incoming_address on the donor"
                            : "";
}

// Tells whether another donor is to be waited for.
static bool after_failure(struct sql *sql, const struct cloning *cloning, bool is_gone, const struct text *schemas) {
    const enum clone_stage stage = snapshot_failed_at(sql, position_clone_began());
    // Such a node is as it was, so that its data can still begin a cluster.
    const bool is_untouched = stage == CLONE_CHECKING && snapshot_relock_schemas(sql, schemas) && position_clone_refused();
    if (is_gone) {
        server_log(WSREP_LOG_WARN, "The donor at %s is gone; waiting for another one", cloning->donor.text);
        return true;
    }
    if (fails_for_the_first_time(&cloning->donor) && (is_untouched || (stage == CLONE_DROPPING && snapshot_drop_schemas(sql)))) {
        server_log(WSREP_LOG_WARN, "The clone of %s failed with error %u: %s%s. Asking for a donor again", cloning->donor.text,
                   cloning->error, cloning->message, advice_for(cloning));
        return true;
    }
    node_fail("the clone of %s failed with error %u: %s%s%s", cloning->donor.text, cloning->error, cloning->message, advice_for(cloning),
              is_untouched ? ". It has not changed this server's data" : "");
    return false;
}

// Tells whether another donor is to be waited for.
static bool take_snapshot(struct sql *sql, int fd, const char *word) {
    struct cloning cloning = {0};
    char address[HOST_BYTES] = "";
    int gtids = 0;
    if (sscanf(word + SECRET_DIGITS, " %255s%n", address, &gtids) != 1 || !address_parse(address, &(struct address){0}, &cloning.donor)) {
        node_fail("its donor has the address '%s'. Correct wsrep_node_incoming_address there", address);
        return false;
    }
    if (!position_is_discarded() && !has_nothing_to_lose(sql, word + SECRET_DIGITS + gtids)) {
        return false;
    }
    const wsrep_uuid_t history = membership_now().state.uuid;
    server_log(WSREP_LOG_INFO, "Cloning the donor at %s", cloning.donor.text);
    struct text schemas = {0};
    if (!position_clones(&history) || !snapshot_unlock_schemas(sql, &schemas) ||
        !sql_thread_start(&cloning.thread, run_clone, &cloning)) {
        node_fail("it cannot begin the snapshot: %s", sql->error ? sql->message : "see the reason above");
        text_free(&schemas);
        return false;
    }
    snapshot_keep_catalog(NULL);
    const bool is_gone = await_clone(&cloning, fd);
    if (cloning.error == ER_RESTART_SERVER_FAILED) {
        ending_restarts();
    }
    const bool is_complete = !cloning.error || cloning.error == ER_RESTART_SERVER_FAILED;
    if (is_complete) {
        server_log(WSREP_LOG_INFO, "The snapshot is complete, and the server restarts with it");
        (void)!send(fd, &(char){SNAPSHOT_DONE}, 1, MSG_NOSIGNAL); // a donor that misses it takes the end of the connection
        receive_catalog(fd);
    }
    const bool waits = !is_complete && after_failure(sql, &cloning, is_gone, &schemas);
    text_free(&schemas);
    return waits;
}

static void join(struct sql *sql, void *context) {
    (void)context;
    bool waits = true;
    while (waits && !node_is_stopping()) {
        const int fd = is_readable(listener) ? accept4(listener, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK) : -1;
        if (fd >= 0) {
            struct text word = {0};
            waits = !read_word(fd, &word) || take_snapshot(sql, fd, word.at);
            text_free(&word);
            while (!waits && node_pause(SECOND)) { // the donor would take a closed connection for a failure, and another be asked
            }
            close(fd);
        }
    }
    close(listener);
    text_free(&failed_donors);
}

wsrep_cb_status_t snapshot_request(void *context, void **bytes, size_t *length) {
    (void)context;
    membership_lacks_data();
    request.address = *address_for_donors();
    const char *reason = "the system gives no random numbers";
    if (joiner.is_started || !snapshot_make_secret(request.greeting) || !snapshot_make_secret(request.password) ||
        (listener = address_listen(&request.address, &reason)) < 0) {
        server_log(WSREP_LOG_ERROR, "This server needs a snapshot, and cannot wait for its donor at %s (%s). Set wsrep_sst_receive_address",
                   request.address.text, joiner.is_started ? "it waits there already" : reason);
        return WSREP_CB_FAILURE;
    }
    memcpy(request.password, "Aa.1", 4); // a donor of an earlier release has validate_password judge it
    struct text text = {0};
    snapshot_add_request(&request, &text);
    if (snapshot_was_rejected(node_provider()->args.data_dir)) {
        text_add(&text, COPY_WITHOUT_DDL, sizeof COPY_WITHOUT_DDL);
    }
    if (text.failed || !sql_thread_start(&joiner, join, NULL)) {
        text_free(&text);
        return WSREP_CB_FAILURE;
    }
    *bytes = text.at;
    *length = text.length;
    return WSREP_CB_SUCCESS;
}

void joiner_stop(void) { sql_thread_join(&joiner); }
