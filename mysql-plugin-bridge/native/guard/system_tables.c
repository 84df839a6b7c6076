// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "system_tables.h"

#include "base/provider.h"
#include "hidden_calls.h"
#include "mariadb/server_locks.h"
#include "server.h"
#include "sql/statement.h"
#include "strict.h"

#include <string.h>
#include <strings.h>

// Flags of wsrep_mode. Scripts may set that variable by number, so no release of the server can move them.
enum { REPLICATE_MYISAM = 1 << 3, REPLICATE_ARIA = 1 << 4 };
enum { SESSIONS_MAX = 64 };

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static const void *sessions[SESSIONS_MAX];
static _Atomic int session_count; // changes under the lock, as does the next one
static _Atomic bool has_set_flag;

void system_tables_keep_own_state(const struct provider *p, void *session, const struct statement *statement) {
    static const char nothing[] = "DO 0";
    const char *database = mariadb.database(session)->at;
    const bool is_as_in_dump = database && strcmp(database, "mysql") == 0 && mariadb.options(session, OPTION_NO_FOREIGN_KEY_CHECKS);
    if (!is_as_in_dump || !statement_begins_with(statement, "DROP CREATE LOCK ALTER INSERT REPLACE ")) {
        return;
    }
    struct lexer lexer = lexer_begin(statement);
    while (lexer_advance(&lexer) && token_is(lexer.token, "TABLE TABLES IF NOT EXISTS IGNORE INTO ")) {
    }
    const struct token table = token_unquoted(lexer.token);
    if (!token_is(table, "wsrep_allowlist wsrep_cluster wsrep_cluster_members wsrep_streaming_log ") || statement_has(statement, "; ") ||
        token_is(lexer_peek(lexer), ", . ")) {
        return;
    }
    if (statement_begins_with(statement, "DROP ")) {
        provider_log(p, WSREP_LOG_INFO, "A dump would replace mysql.%.*s, which is the running node's own. The table stays as it is",
                     (int)table.length, table.at);
    }
    char *text = (char *)statement->text;
    memset(text, ' ', statement->length);
    memcpy(text, nothing, sizeof nothing - 1);
}

static int place_of(const void *session) {
    int place = 0;
    while (place < session_count && sessions[place] != session) {
        place++;
    }
    return place;
}

// The session has locked a system table by LOCK TABLES. The guard hears nothing of the writes that follow, so the server must replicate
// them: wsrep_mode has REPLICATE_ARIA until the last such session has unlocked its tables. False: too many sessions do that at once.
static bool note_lock(const void *session) {
    pthread_mutex_lock(&lock);
    const int place = place_of(session);
    if (place == session_count && place < SESSIONS_MAX) {
        sessions[session_count++] = session;
        has_set_flag = has_set_flag || !(*mariadb.wsrep_mode & REPLICATE_ARIA);
        *mariadb.wsrep_mode |= REPLICATE_ARIA;
    }
    pthread_mutex_unlock(&lock);
    return place < SESSIONS_MAX;
}

bool system_tables_are_written_by(void *session) {
    const struct statement statement = mariadb_statement(session);
    struct lexer lexer = lexer_begin(&statement);
    while (lexer_advance(&lexer) && token_is(lexer.token, "LOW_PRIORITY HIGH_PRIORITY QUICK IGNORE INTO FROM ")) {
    }
    const char *current = mariadb.database(session)->at;
    return statement_begins_with(&statement, "INSERT REPLACE UPDATE DELETE ") &&
           (token_is(lexer_peek(lexer), ". ") ? token_spells(lexer.token, "mysql") : current && strcmp(current, "mysql") == 0);
}

// The server checks privileges on columns only after the table lock, and appliers check none.
static bool may_write_every_table(void *session) {
    for (unsigned privilege = PRIVILEGE_SELECT; privilege <= PRIVILEGE_DELETE; privilege <<= 1) {
        if (mariadb.lacks_privilege(session, privilege, true)) {
            return false;
        }
    }
    return true;
}

// The session has a metadata lock on each table and view that it has named, except on temporary ones and those that show a server's state.
static bool reads_beyond_system_tables(void *session, const struct statement *statement) {
    const char *current = mariadb.database(session)->at;
    struct text names = {0};
    bool reads = false;
    for (struct lexer lexer = lexer_begin(statement); !reads && lexer_advance(&lexer);) {
        if (token_is_name(lexer.token) && *lexer.token.at != '\'' && !token_is(lexer.before, ". ")) {
            struct object_name table = {0};
            text_clear(&names);
            statement_add_name(lexer, current ? current : "", &names);
            reads = !names_next(&names, &table.database, &table.name) || mariadb_has_temporary_table(session, table.database, table.name) ||
                    strcasecmp(table.database, "information_schema") == 0 ||
                    (server_holds_any_table_lock(table.database, table.name) &&
                     (strcmp(table.database, "mysql") != 0 || system_tables_is_of_each_server(table.name)));
        }
    }
    text_free(&names);
    return reads;
}

// Returns what the other nodes need to run the statement's text as this one does, or NULL if they can.
static const char *lack_of_write(void *session, bool is_of_client) {
    const struct statement statement = mariadb_statement(session);
    if (!mariadb_runs(session, WRITES) || !is_of_client || !system_tables_are_written_by(session)) {
        return "as an INSERT, UPDATE or DELETE that is not part of stored programs";
    }
    if ((statement_has(&statement, "SELECT ") || mariadb_runs(session, "update_multi delete_multi ")) &&
        (reads_beyond_system_tables(session, &statement) || hidden_calls_vary(&statement, "mysql"))) {
        return "if it reads nothing but the system tables that all nodes share";
    }
    if (mariadb.has_cached_rows(session)) { // it would wait for its turn with row locks, and lose the rows written so far
        return "before the other writes of its transaction, or with autocommit=1";
    }
    if (mariadb.options(session, OPTION_SAFE_UPDATES)) {
        return "with sql_safe_updates=0";
    }
    return may_write_every_table(session) ? NULL : "for an account with SELECT, INSERT, UPDATE and DELETE on *.*";
}

bool system_tables_is_of_each_server(const char *name) {
    return token_is((struct token){TOKEN_WORD, name, strlen(name)},
                    "general_log slow_log table_stats column_stats index_stats innodb_table_stats innodb_index_stats gtid_slave_pos "
                    "transaction_registry wsrep_streaming_log wsrep_cluster wsrep_cluster_members wsrep_allowlist ");
}

void system_tables_write(const struct provider *p, void *session, struct object_name table, bool is_of_client) {
    if (mariadb_runs(session, "lock_tables ") && note_lock(session)) {
        return;
    }
    const char *lack = lack_of_write(session, is_of_client);
    if (lack) {
        strict_allows_write(p, session, "a write to mysql.%s is replicated only %s. GRANT and the like always are", table.name, lack);
    } else {
        mariadb_run_on_all_nodes(session, table.database, table.name);
    }
}

void system_tables_look_for_unlock(const void *session, bool has_ended) {
    if (session_count == 0 || (!has_ended && mariadb.options(session, OPTION_TABLE_LOCK))) {
        return;
    }
    pthread_mutex_lock(&lock);
    const int place = place_of(session);
    if (place < session_count) {
        sessions[place] = sessions[--session_count];
    }
    if (session_count == 0 && has_set_flag) {
        *mariadb.wsrep_mode &= ~(unsigned long long)REPLICATE_ARIA;
        has_set_flag = false;
    }
    pthread_mutex_unlock(&lock);
}

bool system_tables_make_aria_replicate(void) { return has_set_flag; }

bool system_tables_mode_has_aria(void) { return *mariadb.wsrep_mode & REPLICATE_ARIA && !has_set_flag; }

bool system_tables_mode_has_myisam(void) { return *mariadb.wsrep_mode & REPLICATE_MYISAM; }
