// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "reading.h"

#include "statement.h"

static const char CONTROL[] = "COMMIT ROLLBACK BEGIN SAVEPOINT RELEASE UNLOCK KILL SHUTDOWN RESTART STOP RESET PURGE CHANGE BACKUP CLONE "
                              "INSTALL UNINSTALL DEALLOCATE HELP GET SIGNAL XA BINLOG ";
static const char DDL[] = "CREATE ALTER DROP RENAME TRUNCATE GRANT REVOKE ";
static const char DEFINITIONS[] = "TABLES TABLE DATABASES SCHEMAS CREATE COLUMNS FIELDS INDEX INDEXES KEYS TRIGGERS EVENTS GRANTS "
                                  "PROCEDURE FUNCTION PACKAGE ";
// Drivers, pools and checks of health call these. Any other may be a stored function.
static const char PLAIN_CALLS[] = "SELECT DO AND OR NOT IN IF CAST CONVERT CONCAT COALESCE IFNULL VERSION CONNECTION_ID DATABASE SCHEMA "
                                  "USER CURRENT_USER CURRENT_ROLE NOW UTC_TIMESTAMP UNIX_TIMESTAMP TIMEDIFF SLEEP LAST_INSERT_ID ROW_COUNT "
                                  "FOUND_ROWS REPLACE RELEASE_LOCK RELEASE_ALL_LOCKS ";
static const char *const NODES_TABLES[] = {"processlist",       "global_status",    "session_status", "global_variables",
                                           "session_variables", "system_variables", "plugins",        "engines",
                                           "innodb_trx",        "innodb_locks",     "innodb_metrics", "innodb_lock_waits",
                                           "metadata_lock_info", "wsrep_status",    "wsrep_membership"};

// The lexer stands at the word behind FROM or JOIN.
static bool names_data(struct lexer lexer) {
    if (token_is(lexer.token, "DUAL ( ") || token_spells(lexer.token, "performance_schema") || token_spells(lexer.token, "sys")) {
        return false;
    }
    if (!token_spells(lexer.token, "information_schema") || !lexer_advance(&lexer) || !lexer_advance(&lexer)) {
        return true;
    }
    for (size_t i = 0; i < sizeof NODES_TABLES / sizeof *NODES_TABLES; i++) {
        if (token_spells(lexer.token, NODES_TABLES[i])) {
            return false;
        }
    }
    return true;
}

static bool query_reads(struct lexer lexer) {
    bool has_table = false;
    bool may_call = false;
    while (lexer_advance(&lexer)) {
        if (token_is(lexer.before, "FROM JOIN ")) {
            if (names_data(lexer)) {
                return true;
            }
            has_table = true;
        }
        may_call |= token_is(lexer.token, "FOR NEXTVAL CURRVAL "); // the value of a sequence
        may_call |= !has_table && token_is(lexer.token, "( ") && token_is_name(lexer.before) && !token_is(lexer.before, PLAIN_CALLS);
    }
    return may_call && !has_table;
}

enum reading statement_reading(const struct statement *statement) {
    const struct lexer lexer = lexer_begin(statement);
    const struct token verb = lexer.token;
    bool reads = verb.kind != TOKEN_END;
    if (token_is(verb, "SELECT DO ( ")) {
        reads = query_reads(lexer);
    } else if (token_is(verb, CONTROL)) {
        reads = false;
    } else if (token_is(verb, "SET ")) { // SET STATEMENT has not taken effect yet
        reads = !statement_has(statement, "wsrep_sync_wait wsrep_dirty_reads ") &&
                (query_reads(lexer) || token_is(lexer_peek(lexer), "ROLE "));
    } else if (token_is(verb, "SHOW START FLUSH ")) {
        reads = statement_has(statement, token_is(verb, "SHOW ") ? DEFINITIONS : "SNAPSHOT LOCK EXPORT ") &&
                !token_is(lexer_peek(lexer), "OPEN "); // the node's own cache, which mariadb-backup asks for
    } else if (token_is(verb, DDL) && !statement_is_about(statement, "TEMPORARY ") &&
               !(statement_is_about(statement, "TABLE ") && statement_has(statement, "SELECT "))) {
        return READS_IN_TURN;
    }
    return reads ? READS_DATA : READS_NOTHING;
}
