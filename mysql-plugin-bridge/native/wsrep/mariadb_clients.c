// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "mariadb_clients.h"

#include "base/protections.h"
#include "base/symbols.h"
#include "client/fresh_reads.h"
#include "guard/own_kill.h"
#include "guard/server.h"
#include "mariadb/local_query.h"
#include "mariadb/login_plugins.h"
#include "mariadb/server_locks.h"
#include "mariadb/server_threads.h"
#include "mariadb/vtable.h"
#include "session/health.h"
#include "sql/statement.h"

#include <string.h>

// These bits of wsrep_sync_wait stand for reads and all kinds of write. With fewer of them only the server decides what waits.
enum { WAIT_FOR_ALL = 7, WAIT_MAX = 15, ORIGIN_DEFAULT = 4, VARIABLE_WORDS = 48 };
enum { COMMAND_USE = 2, COMMAND_FIELD_LIST = 4, COMMAND_CHANGE_USER = 17, FIRST_INSTRUMENT = 33 };
enum { ER_UNKNOWN_COM_ERROR = 1047, ER_LOCK_WAIT_TIMEOUT = 1205 };

// The server's String.
struct server_buffer {
    const void *charset;
    const char *at;
    uint32_t length;
};

static void *wait_variable, *dirty_variable;
static int (*kill_level)(const void *session);
static const char *(*transaction_state)(const void *session);
static authenticate *_Atomic servers_check;
static void (*instruments[2])(uintptr_t first, uintptr_t second);

static enum session_kind kind_of(void *session) {
    if (!mariadb.is_local(session) || !mariadb.replicates(session) || local_query_runs_here()) {
        return RUN_BY_SERVER;
    }
    return mariadb.is_replica(session) ? RUN_BY_REPLICA : RUN_BY_CLIENT;
}

static unsigned waits_of(void *session) { return *(const unsigned *)mariadb.session_value(wait_variable, session, NULL); }

static bool wants_fresh_reads(void *session) {
    return (waits_of(session) & WAIT_FOR_ALL) == WAIT_FOR_ALL && !*(const char *)mariadb.session_value(dirty_variable, session, NULL);
}

static bool may_stop_appliers(void *session) {
    const struct provider *p = client_provider;
    const struct backup_lock pause = p ? p->health->notices.pause : (struct backup_lock){0};
    return pause.connection != 0 && pause.connection == (uint32_t)server_connection(session);
}

// An applier that needs a lock aborts its holder, and kills the statement. The server forgets a kill that comes just as a command begins,
// and aborts nobody twice.
static enum wait_end look(void *session, bool is_stuck) {
    (void)is_stuck;
    if (strcmp(transaction_state(session), "must_abort") == 0) {
        own_kill(session, KILL_QUERY, 0, NULL);
    }
    return kill_level(session) ? WAIT_KILLED : WAIT_OVER;
}

static void fail(void *session, enum wait_end reason) {
    if (reason == WAIT_TIMED_OUT) {
        own_kill(session, KILL_QUERY, ER_LOCK_WAIT_TIMEOUT, WAIT_TIMED_OUT_TEXT);
    } else if (reason == WAIT_CUT_OFF) {
        own_kill(session, KILL_QUERY, ER_UNKNOWN_COM_ERROR, "WSREP has not yet prepared node for application use");
    } else if (reason == WAIT_OUTDATED_LOGIN) {
        own_kill(session, KILL_CONNECTION, ER_CONNECTION_KILLED, WAIT_OUTDATED_LOGIN_TEXT);
    }
}

static void disconnect(uint64_t connection) {
    server_thread_enter();
    server_end_replayed(connection); // also one whose write set has a seqno, which is committed all the same
    server_thread_leave();
}

static void add_lock_name(void *string, struct text *to) {
    const struct server_buffer *name = string;
    text_add(to, name->at, name->length ? strnlen(name->at, name->length) : 0);
}

// Every login begins with this plugin, whichever one its account has.
static int check_login(struct login_channel *channel, void *login) {
    if (mariadb.protocol_command(mariadb.session()) != COMMAND_CHANGE_USER) { // which has its account by now
        fresh_login_begins(mariadb.session());
    }
    return servers_check(channel, login);
}

// The protocol's commands for USE, for a table's columns and for another user look at definitions before any plugin hears of them. Only the
// server's instrumentation is told earlier, by one of two of its functions, depending on the series. These commands cannot be made to fail.
static void note_call(int which, uintptr_t first, uintptr_t second) {
    instruments[which](first, second);
    const int command = (int)first;
    const bool reads = command == COMMAND_USE || command == COMMAND_FIELD_LIST || command == COMMAND_CHANGE_USER;
    struct provider *p = client_provider;
    void *session = p && (reads || debug_sync_is_on(&p->debug_sync, DEBUG_SYNC_COMMAND_BEGINS)) ? mariadb.session() : NULL;
    if (!session || mariadb.protocol_command(session) != command) {
        return;
    }
    if (!reads) {
        if (mariadb.transaction(session) != UINT64_MAX) {
            debug_sync(&p->debug_sync, DEBUG_SYNC_COMMAND_BEGINS);
        }
    } else if (command == COMMAND_CHANGE_USER) {
        fresh_login_begins(session);
    } else if (wants_fresh_reads(session)) {
        fresh_statement_ends();
        fresh_statement_reads(session);
    }
}

static void note_first_call(uintptr_t first, uintptr_t second) { note_call(0, first, second); }
static void note_second_call(uintptr_t first, uintptr_t second) { note_call(1, first, second); }

static bool watch_commands(void) {
    void *const *functions = *(void *const **)symbol_address(SYMBOL_PSI_SERVER) + FIRST_INSTRUMENT;
    memcpy(instruments, functions, sizeof instruments);
    return vtable_put(functions, note_first_call) && vtable_put(functions + 1, note_second_call);
}

void mariadb_clients_watch_logins(void) {
    if (client_provider && !has_plugin() && !servers_check) {
        login_plugin_wrap("mysql_native_password", check_login, &servers_check);
    }
}

// The variable's description has its default, its least and its greatest value in a row. SET GLOBAL ... = DEFAULT takes the first.
static bool change_default(void) {
    unsigned *value = mariadb.global_value(wait_variable, NULL, NULL);
    int (*origin_of)(void *value) = symbol_address(SYMBOL_SYS_VAR_ORIGIN);
    uint64_t *words = wait_variable;
    size_t word = 2;
    while (word < VARIABLE_WORDS && !(words[word] == WAIT_MAX && words[word - 1] == 0 && words[word - 2] == 0)) {
        word++;
    }
    if (word == VARIABLE_WORDS) {
        return false;
    }
    words[word - 2] = WAIT_FOR_ALL;
    if (origin_of(value) == ORIGIN_DEFAULT) {
        *value = WAIT_FOR_ALL;
    }
    return true;
}

void mariadb_clients_start(struct provider *p) {
    static struct client_server functions = {kind_of, wants_fresh_reads, may_stop_appliers, look, fail, disconnect,
                                             .add_lock_name = add_lock_name};
    static bool is_installed;
    if (!server_is_mariadb()) {
        return;
    }
    const bool works = !protection_is_off(PROTECTION_FRESH_READS) && mariadb_find() && symbol_bind(&kill_level, SYMBOL_THD_KILL_LEVEL) &&
                       symbol_bind(&transaction_state, SYMBOL_WSREP_THD_TRANSACTION_STATE_STR) &&
                       (wait_variable = mariadb.variable("wsrep_sync_wait", strlen("wsrep_sync_wait"))) &&
                       (dirty_variable = mariadb.variable("wsrep_dirty_reads", strlen("wsrep_dirty_reads"))) &&
                       (is_installed || (is_installed = change_default() && watch_commands()));
    functions.transaction = mariadb.transaction;
    if (!works || !clients_start(p, &functions)) {
        protection_turn_off(PROTECTION_FRESH_READS);
        protection_turn_off(PROTECTION_ROW_LOCKS);
        protection_turn_off(PROTECTION_NAMED_LOCKS);
    }
}

bool mariadb_clients_judge_waits(const struct provider *p) {
    return client_provider == p && !has_plugin() && mariadb.session() && kind_of(mariadb.session()) == RUN_BY_CLIENT;
}

// Who has chosen another value gets every wait that the server asks for.
bool mariadb_clients_await(void) {
    void *session = mariadb.session();
    const enum wait_end end = fresh_statement_is_exempt() && waits_of(session) == WAIT_FOR_ALL ? WAIT_OVER : fresh_statement_reads(session);
    if (end == WAIT_OUTDATED_LOGIN) {
        fail(session, end);
    }
    // The server would report a timeout. It notices a kill by itself before it opens a table, but not before it takes a snapshot.
    const struct statement statement = end == WAIT_KILLED ? mariadb_statement(session) : (struct statement){0};
    return end == WAIT_OVER || (end == WAIT_KILLED && !statement_has(&statement, "SNAPSHOT "));
}

void mariadb_clients_note_ddl(void) {
    if (mariadb_runs(mariadb.session(), "create_user drop_user alter_user rename_user set_option revoke revoke_all revoke_role drop_role "
                                        "grant ")) {
        fresh_note_account_change();
    }
}
