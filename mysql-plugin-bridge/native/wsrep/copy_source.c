// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "copy_source.h"

#include "base/park.h"
#include "base/protections.h"
#include "guard/guard.h"
#include "mariadb/file_catalog.h"
#include "mariadb/server_locks.h"
#include "mariadb/waiting_client.h"
#include "order/ddl_gate.h"
#include "order/hold.h"
#include "session/session.h"
#include "unknown_outcome.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#define LOOK_PERIOD (20 * MS)

enum { LEASE_MS_MAX = 60000, ACCOUNT_BYTES = 2048 };
enum donation { DONATION_NONE, DONATION_BY_MARIABACKUP, DONATION_BY_OTHER_METHOD };

static _Atomic int64_t base_until;
static _Atomic enum donation donation;

// The connection of mariadb-backup, from the beginning of its statement that blocks DDL until the catalog is stored.
static _Atomic uint64_t blocker;
static char blockers_account[ACCOUNT_BYTES];
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

// That connection, from then until its last statement, on a donor; and how far DDL had passed the gate at its catalog.
static _Atomic uint64_t unpaused_blocker;
static _Atomic int64_t ddl_of_catalog;

static void sleep_briefly(void) {
    _Atomic uint32_t unchanging = 0;
    park(&unchanging, 0, now_ns() + LOOK_PERIOD);
}

static void store_catalog(struct provider *p, bool is_for_mariabackup) {
    wsrep_gtid_t position = {.seqno = monitor_reached(&p->apply)};
    provider_group(p, &position.uuid);
    pthread_mutex_lock(&lock);
    const bool is_stored = file_catalog_store(p->args.data_dir, position, is_for_mariabackup);
    const int error = errno;
    pthread_mutex_unlock(&lock);
    if (!is_stored) {
        provider_log(p, WSREP_LOG_WARN, "The catalog for a copy of this node cannot be stored: %s", strerror(error));
    }
}

static void remove_catalog(struct provider *p) {
    if (!has_plugin() && p->args.data_dir) {
        file_catalog_remove(p->args.data_dir);
    }
}

bool copy_source_request(struct provider *p, const char *request) {
    int64_t milliseconds;
    const bool is_without_ddl = hold_request_matches(request, "base-" COPY_WITHOUT_DDL, &milliseconds, 1);
    if (!(is_without_ddl || hold_request_matches(request, "base", &milliseconds, 1)) || milliseconds > LEASE_MS_MAX) {
        return false;
    }
    if (protection_is_off(PROTECTION_GUARD)) {
        return false; // nobody would tell of the tool's statements
    }
    const int64_t now = now_ns();
    const bool begins = atomic_exchange(&base_until, now + milliseconds * MS) <= now;
    if ((begins || milliseconds == 0) && donation == DONATION_NONE) {
        remove_catalog(p);
    }
    if (begins) {
        ddl_gate_begin_notes(p);
    }
    ddl_gate_close_until(p, GATE_OF_BASE, is_without_ddl ? base_until : 0);
    return true;
}

bool copy_source_has_base(void) { return now_ns() < base_until; }

static bool is_text(struct bytes bytes, const char *text) {
    return bytes.length > 0 && bytes.length == strlen(text) && memcmp(bytes.at, text, bytes.length) == 0;
}

void copy_source_begin_donation(struct provider *p, struct bytes request) {
    static const char METHOD[] = "mariabackup";
    static const char LAST_WORD[] = "\0" COPY_WITHOUT_DDL;
    const bool is_by_tool = request.length >= sizeof METHOD && memcmp(request.at, METHOD, sizeof METHOD) == 0;
    donation = is_by_tool ? DONATION_BY_MARIABACKUP : DONATION_BY_OTHER_METHOD;
    remove_catalog(p);
    if (memmem(request.at, request.length, LAST_WORD, sizeof LAST_WORD)) {
        provider_log(p, WSREP_LOG_INFO, "The joiner has rejected a snapshot, so DDL waits on this node until the next one is sent");
        ddl_gate_close_until(p, GATE_OF_DONATION, PARK_FOREVER);
    }
}

void copy_source_end_donation(struct provider *p) {
    ddl_gate_close_until(p, GATE_OF_DONATION, 0);
    if (atomic_exchange(&donation, DONATION_NONE) != DONATION_NONE) {
        remove_catalog(p);
    }
}

void copy_source_paused(struct provider *p) {
    if (donation == DONATION_BY_OTHER_METHOD && !has_plugin()) {
        store_catalog(p, false);
    }
}

static bool is_of_blocker(struct bytes account) {
    pthread_mutex_lock(&lock);
    const bool is_same = blocker && is_text(account, blockers_account);
    pthread_mutex_unlock(&lock);
    return is_same;
}

// False: the client was killed, or has waited lock_wait_timeout.
static bool await_while(struct provider *p, uint64_t connection, bool (*must_wait)(struct provider *), const char *state) {
    struct waiting_client client;
    waiting_client_begin(&client, connection, state);
    const int64_t deadline = now_ns() + waiting_client_timeout(&client) * SECOND;
    bool gives_up = false;
    while (!gives_up && must_wait(p)) {
        sleep_briefly();
        gives_up = waiting_client_is_killed(&client) || now_ns() >= deadline;
    }
    waiting_client_end(&client);
    return !gives_up;
}

static bool donor_runs_ddl(struct provider *p) {
    return donation == DONATION_BY_MARIABACKUP && ddl_gate_has_ddl_under_way(p) && !p->closing && !p->inconsistent;
}

// The statement may have had its answer, so only the end of its connection keeps the tool from copying beside that DDL.
static bool await_end_of_ddl(struct provider *p, uint64_t connection) {
    const bool has_ended = await_while(p, connection, donor_runs_ddl, "Waiting for DDL to end before a snapshot");
    if (!has_ended) {
        provider_log(p, WSREP_LOG_WARN, "The snapshot's connection was killed or has waited lock_wait_timeout for DDL, so this snapshot "
                     "fails");
        client_end();
    }
    return has_ended;
}

// A donor does not pause for this stage, and DDL in total order ignores the tool's lock. Only the gate keeps DDL from changing a table
// whose definition is already copied.
static void block_ddl_on_donor(struct provider *p, uint64_t connection) {
    ddl_gate_close_until(p, GATE_OF_DONATION, PARK_FOREVER);
    await_end_of_ddl(p, connection);
    unpaused_blocker = connection;
}

// The catalog and the copy could both be of the time before that DDL, while the position is after it.
static void fail_tool_if_ddl_has_passed(struct provider *p) {
    if (ddl_gate_passed(p) != ddl_of_catalog) {
        provider_log(p, WSREP_LOG_WARN, "DDL has run while the definitions were copied, so this snapshot fails. The joiner takes another");
        client_end();
    }
    unpaused_blocker = 0;
}

// The server answers a statement before it tells of its end. So the tool's next statement, which comes through another connection and
// before it copies the definitions, has to wait for the catalog.
void copy_source_statement_begins(struct provider *p, uint64_t connection, struct bytes account, struct bytes statement) {
    if (is_text(statement, "BACKUP STAGE BLOCK_DDL") && (donation == DONATION_BY_MARIABACKUP || copy_source_has_base())) {
        pthread_mutex_lock(&lock);
        snprintf(blockers_account, sizeof blockers_account, "%.*s", (int)account.length, (const char *)account.at);
        blocker = connection;
        pthread_mutex_unlock(&lock);
        if (donation == DONATION_BY_MARIABACKUP) {
            block_ddl_on_donor(p, connection);
        }
    } else if (connection != 0 && connection == unpaused_blocker && is_text(statement, "BACKUP STAGE END")) {
        fail_tool_if_ddl_has_passed(p);
    } else if (blocker && is_text(statement, "SHOW ENGINE INNODB STATUS")) {
        while (is_of_blocker(account) && !p->closing) {
            sleep_briefly();
        }
    }
}

void copy_source_statement_ends(struct provider *p, uint64_t connection, bool has_failed) {
    if (connection != 0 && connection == blocker) {
        if (!has_failed && await_end_of_ddl(p, connection)) {
            ddl_of_catalog = ddl_gate_passed(p);
            store_catalog(p, true);
        }
        atomic_compare_exchange_strong(&blocker, &connection, 0);
    }
}

// A client that has locks passes, because the tool would wait for them. Some statements lock first, as CREATE TRIGGER does.
bool copy_source_admits_ddl(struct provider *p, uint64_t connection) {
    if (!ddl_gate_is_closed(p)) {
        return true;
    }
    if (guard_has_locked_tables() || server_may_block_backup()) {
        ddl_gate_let_pass(p, atomic_load(&p->session->received));
        return true;
    }
    const bool is_open = await_while(p, connection, ddl_gate_is_closed, "Waiting for a base or a snapshot of this node");
    if (!is_open) {
        waiting_client_fail("DDL waits while a base or a snapshot is copied from this node, and this statement was killed or has "
                            "waited lock_wait_timeout; try restarting transaction");
    }
    return is_open;
}
