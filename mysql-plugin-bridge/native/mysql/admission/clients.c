// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "clients.h"

#include "client/fresh_reads.h"
#include "client/sessions.h"
#include "mysql/apply/blockers.h"
#include "mysql/endpoint/login_abi.h"
#include "mysql/node/node.h"
#include "mysql/server/errand.h"
#include "mysql/server/errors.h"
#include "mysql/server/settings.h"
#include "mysql/server/sql.h"
#include "mysql/statements/kinds.h"
#include "session/health.h"

#include <string.h>

enum { COMMAND_USE = 2, COMMAND_CHANGE_USER = 17, COMMAND_RESET = 31, LOCK_NAME_BYTES = 256, UTF8MB3 = 33, BINARY = 63 };

// The server's String.
struct server_buffer {
    const char *at;
    size_t length;
    const CHARSET *charset;
};

static enum session_kind kind_of(void *thread) {
    if (sql_is_own_thread() || server.binlog_format(thread) == BINLOG_OFF) {
        return RUN_BY_SERVER;
    }
    return server.is_replica_thread(thread) ? RUN_BY_REPLICA : RUN_BY_CLIENT;
}

static bool wants_fresh_reads(void *thread) { return *session_value(thread, SESSION_SYNC_WAIT) != 0; }

static bool may_stop_appliers(void *thread) {
    const struct backup_lock lock = node_provider()->health->notices.metadata_lock;
    return lock.connection != 0 && lock.connection == server.thread_id(thread);
}

// The watch for locks learns of a backup's lock only after a moment.
static enum wait_end look(void *thread, bool is_stuck) {
    if (server.is_killed(thread)) {
        return WAIT_KILLED;
    }
    const struct client *client = client_find(thread);
    const bool has_locks = server.has_transaction(thread) || (client && (client->open_tables > 0 || client->is_committing));
    if (may_stop_appliers(thread) || (has_locks && blockers_must_yield((uint32_t)server.thread_id(thread)))) {
        return WAIT_IN_THE_WAY;
    }
    if (is_stuck && has_locks) {
        blockers_call_for_look();
    }
    return node_is_stopping() ? WAIT_CUT_OFF : WAIT_OVER;
}

static void raise_kill(void *thread) {
    if (server.is_killed(thread) == ER_QUERY_TIMEOUT) {
        server_raise(ER_QUERY_TIMEOUT, "Query execution was interrupted, maximum statement execution time exceeded");
    } else {
        server_raise(ER_QUERY_INTERRUPTED, "Query execution was interrupted");
    }
}

static void fail(void *thread, enum wait_end reason) {
    switch (reason) {
    case WAIT_OVER: break;
    case WAIT_TIMED_OUT: server_raise(ER_LOCK_WAIT_TIMEOUT, WAIT_TIMED_OUT_TEXT); break;
    case WAIT_CUT_OFF: error_not_ready(); break;
    case WAIT_KILLED: raise_kill(thread); break;
    case WAIT_IN_THE_WAY:
        error_conflict();
        server.roll_back_all(thread, 1);
        break;
    case WAIT_OUTDATED_LOGIN:
        server_raise(ER_ACCESS_DENIED_ERROR, WAIT_OUTDATED_LOGIN_TEXT);
        errand_disconnect((uint32_t)server.thread_id(thread));
        break;
    }
}

static void disconnect(uint64_t connection) { errand_disconnect((uint32_t)connection); }

static bool has_transaction(void *thread) { return server.has_transaction(thread); }

// The server compares these names in lower case, and takes binary ones for UTF-8.
static void add_lock_name(void *string, struct text *to) {
    const struct server_buffer *name = string;
    char spelled[LOCK_NAME_BYTES];
    const CHARSET *utf8 = server.charset(UTF8MB3, 0);
    const CHARSET *from = name->charset == server.charset(BINARY, 0) ? utf8 : name->charset;
    spelled[server.convert(spelled, sizeof spelled - 1, utf8, name->at, name->length, from, &(unsigned){0})] = 0;
    server.to_lower(spelled);
    text_add(to, spelled, strlen(spelled));
}

void mysql_clients_start(void) {
    static const struct client_server functions = {kind_of, wants_fresh_reads, may_stop_appliers, look, fail, disconnect,
                                                   .has_transaction = has_transaction, .add_lock_name = add_lock_name};
    clients_start(node_provider(), &functions);
}

static bool await(THD *thread) {
    const enum wait_end end = wants_fresh_reads(thread) ? fresh_statement_reads(thread) : WAIT_OVER;
    fail(thread, end);
    return end == WAIT_OVER;
}

// The server announces the statement only later. A transaction's snapshot counts from BEGIN, so that waits, too.
bool mysql_clients_begin_transaction(THD *thread) {
    const struct server_text text = server.query(thread);
    return command_begins_transaction(server.command_of(thread))
               ? await(thread)
               : fresh_statement_begins(thread, &(struct statement){text.at, text.at ? text.length : 0, 0, server.version});
}

static bool follow_command(THD *thread, const struct audit_command *event) {
    fresh_statement_ends();
    if (event->subclass == AUDIT_COMMAND_END && (event->command == COMMAND_RESET || event->command == COMMAND_CHANGE_USER)) {
        session_was_reset(thread);
    }
    if (event->subclass == AUDIT_COMMAND_START && event->command == COMMAND_CHANGE_USER) {
        fresh_login_begins(thread);
    }
    const bool reads = event->command == COMMAND_USE || event->command == COMMAND_FIELD_LIST;
    return event->subclass != AUDIT_COMMAND_START || !reads || !node_is_ready() || await(thread);
}

static bool follow_statement(THD *thread, const struct audit_query *event) {
    if (event->subclass & AUDIT_QUERY_START) {
        const struct statement statement = {event->text, event->text ? event->length : 0, 0, server.version};
        return event->subclass != AUDIT_OUTERMOST_START || session_statement_begins(thread, &statement);
    }
    session_statement_ends(thread, event->status != 0);
    struct notices *notices = &node_provider()->health->notices;
    if (command_unlocks_server(event->command) && may_stop_appliers(thread)) {
        notices->metadata_lock = (struct backup_lock){0}; // the watch looks again
    }
    return true;
}

bool mysql_clients_follow(THD *thread, int event_class, const void *event) {
    if (!client_provider || sql_is_own_thread()) {
        return true;
    }
    const int subclass = *(const int *)event;
    if (event_class == AUDIT_CONNECTION && subclass == AUDIT_LOGIN_BEGINS) {
        fresh_login_begins(thread);
    } else if (event_class == AUDIT_CONNECTION && subclass == AUDIT_DISCONNECTS) {
        session_disconnects(thread);
    } else if (event_class == AUDIT_PARSE && *session_value(thread, SESSION_PREPARES_AS)) {
        const struct server_text *text = &((const struct audit_parse *)event)->text;
        return fresh_statement_begins(thread, &(struct statement){text->at, text->length, 0, server.version});
    }
    return event_class == AUDIT_COMMAND ? follow_command(thread, event) : event_class != AUDIT_QUERY || follow_statement(thread, event);
}
