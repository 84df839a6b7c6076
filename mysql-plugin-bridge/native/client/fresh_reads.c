// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "fresh_reads.h"

#include "base/frames.h"
#include "base/park.h"
#include "order/passing.h"
#include "session/read_lease.h"
#include "sql/reading.h"
#include "waits.h"

#define LOGIN_PATIENCE SECOND
// What is in the log under a lease may never become stable. After this time the group is asked.
#define LEASE_PATIENCE (200 * MS)
#define GRANT_PATIENCE (2 * MS)
#define LOCKED_PATIENCE (100 * MS)
enum { TOO_FAR_BEHIND = -2 };

static _Thread_local enum { UNJUDGED, EXEMPT, FRESH } statement_is;
static _Atomic uint64_t account_changes;

// Other write sets pass a long DDL statement, so the seqnos do not show whether its client has its answer. The sidecar tells that in a
// frame, which a lease does not wait for.
static bool is_leased(struct provider *p, int64_t now, int64_t *seqno) {
    return p->primary && read_lease_holds(now, seqno) && p->passing->open == PASSING_NONE_OPEN;
}

static bool is_fresh(struct provider *p, int64_t now) {
    int64_t seqno = 0;
    return is_leased(p, now, &seqno) && seqno <= monitor_reached(&p->apply) && seqno < p->lost && p->passing->open == PASSING_NONE_OPEN;
}

// `seqno` is the answer of a barrier. While a DDL statement blocks all servers, nothing from its seqno on is acknowledged, unless one of
// them is cut off and has gone on alone. A lease shows that none is.
static enum wait_end await_acknowledged(struct provider *p, void *session, int64_t *seqno, int64_t deadline) {
    enum wait_end end = WAIT_TIMED_OUT;
    for (int64_t now = 0; end == WAIT_TIMED_OUT && now < deadline;) {
        const int64_t ddl = read_lease_blocking_ddl();
        now = now_ns();
        if (ddl <= *seqno) {
            read_lease_renew(p, now);
            *seqno = read_lease_holds(now, &(int64_t){0}) ? ddl - 1 : *seqno;
        }
        const int64_t next = now + (ddl <= *seqno ? GRANT_PATIENCE : LEASE_PATIENCE);
        end = await_appliers(p, session, *seqno, next < deadline ? next : deadline);
    }
    return end;
}

static enum wait_end await_fresh(struct provider *p, void *session, int64_t now, int64_t patience) {
    const int64_t deadline = now + patience;
    int64_t seqno = 0;
    if (is_leased(p, now, &seqno) && seqno < read_lease_blocking_ddl()) {
        const enum wait_end end = await_appliers(p, session, seqno, patience < LEASE_PATIENCE ? deadline : now + LEASE_PATIENCE);
        if (end != WAIT_TIMED_OUT && (end != WAIT_OVER || p->passing->open == PASSING_NONE_OPEN)) {
            return end;
        }
    }
    struct frame_out frame;
    frame_begin(&frame, FRAME_SYNC_POINT, 0);
    wsrep_status_t status = WSREP_OK;
    enum wait_end end = await_sidecar(p, session, &frame, deadline, &status, &seqno);
    if (end == WAIT_OVER) {
        end = status == WSREP_OK       ? await_acknowledged(p, session, &seqno, deadline)
              : seqno == TOO_FAR_BEHIND ? WAIT_TIMED_OUT
                                        : WAIT_CUT_OFF;
    }
    return end == WAIT_OVER ? await_open_ddl(p, session, seqno, deadline) : end;
}

// The node has all that was committed before the session's login.
static enum wait_end confirm_login(void *session) {
    struct client *client = client_find(session);
    if (!client || !client->is_login_unconfirmed) {
        return WAIT_OVER;
    }
    if (client->accounts_at_login != account_changes) {
        return WAIT_OUTDATED_LOGIN;
    }
    client->is_login_unconfirmed = false;
    return WAIT_OVER;
}

// An applier that needs a table of LOCK TABLES waits until the client unlocks it. So that client waits only while the appliers move, or
// on MySQL until the watch for locks has found it in their way.
static enum wait_end await_under_table_locks(struct provider *p, void *session) {
    static _Atomic int64_t stuck_at = WSREP_SEQNO_UNDEFINED;
    enum wait_end end = WAIT_TIMED_OUT;
    const int64_t deadline = now_ns() + p->options.causal_read_timeout;
    for (int64_t reached; end == WAIT_TIMED_OUT && (reached = monitor_reached(&p->apply)) != stuck_at && now_ns() < deadline;) {
        end = await_fresh(p, session, now_ns(), has_plugin() ? deadline - now_ns() : LOCKED_PATIENCE);
        stuck_at = end == WAIT_TIMED_OUT ? reached : end == WAIT_IN_THE_WAY ? monitor_reached(&p->apply) : stuck_at;
    }
    return end == WAIT_KILLED ? end : WAIT_OVER;
}

static bool must_be_fresh(void *session) {
    return client_server->kind_of(session) == RUN_BY_CLIENT && !client_server->may_stop_appliers(session);
}

enum wait_end fresh_statement_reads(void *session) {
    struct provider *p = client_provider;
    if (statement_is == FRESH || !p || !must_be_fresh(session)) {
        return WAIT_OVER;
    }
    const int64_t now = now_ns();
    read_lease_renew(p, now);
    if (client_has_locked_tables(session)) {
        statement_is = FRESH;
        return await_under_table_locks(p, session);
    }
    enum wait_end end = await_fresh(p, session, now, p->options.causal_read_timeout);
    if (end == WAIT_IN_THE_WAY && client_server->may_stop_appliers(session)) {
        return WAIT_OVER; // the server has only just shown that
    }
    end = end == WAIT_OVER ? confirm_login(session) : end;
    statement_is = end == WAIT_OVER ? FRESH : statement_is;
    return end;
}

bool fresh_statement_begins(void *session, const struct statement *statement) {
    struct provider *p = client_provider;
    if (statement_is == FRESH || !p || !client_server->wants_fresh_reads(session)) {
        return true;
    }
    const int64_t now = now_ns();
    const bool was_primary = p->primary;
    enum wait_end end = WAIT_OVER;
    if (!read_lease_is_due(now) && is_fresh(p, now)) { // as for nearly all statements under load, whose text is then not read
        statement_is = FRESH;
        end = confirm_login(session);
    } else {
        const enum reading reading = statement_reading(statement);
        statement_is = reading == READS_NOTHING ? EXEMPT : reading == READS_IN_TURN && has_plugin() ? FRESH : UNJUDGED;
        end = statement_is == UNJUDGED ? fresh_statement_reads(session) : WAIT_OVER;
    }
    if (end == WAIT_CUT_OFF && !was_primary) {
        return true; // the server knows which statements may run then, and those fail at their first table
    }
    if (end != WAIT_OVER) {
        statement_is = FRESH; // so that it waits no more
        client_server->fail(session, end);
    }
    return end == WAIT_OVER;
}

bool fresh_statement_is_exempt(void) { return statement_is == EXEMPT; }

void fresh_statement_ends(void) { statement_is = UNJUDGED; }

// It asks for no lease: load balancers log in all the time, and the other nodes would take that for readers.
void fresh_login_begins(void *session) {
    struct provider *p = client_provider;
    struct client *client = p ? client_of(session) : NULL;
    if (client) {
        client->has_logged_in = true;
        client->is_login_unconfirmed =
            client_server->wants_fresh_reads(session) && await_fresh(p, session, now_ns(), LOGIN_PATIENCE) != WAIT_OVER;
        client->accounts_at_login = account_changes;
    }
}

void fresh_note_account_change(void) { account_changes++; }
