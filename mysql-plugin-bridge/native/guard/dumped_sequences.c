// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "dumped_sequences.h"

#include "server.h"
#include "sql/statement.h"
#include "table_facts.h"

#include <string.h>

static _Thread_local struct {
    const void *session;
    bool *replicates;
} locker;

static bool may_reach_sequence(void *session, const struct statement *statement) {
    const char *current = mariadb.database(session)->at;
    struct text names = {0};
    for (struct lexer lexer = lexer_begin(statement); lexer_advance(&lexer);) {
        if (token_is(lexer.before, "TABLE TABLES , ")) {
            statement_add_name(lexer, current ? current : "", &names);
        }
    }
    bool may = false;
    for (struct object_name table = {0}; !may && names_next(&names, &table.database, &table.name);) {
        const struct table_facts facts = table_facts_read(table);
        may = facts.is_sequence || facts.engine == ENGINE_OF_VIEW;
    }
    text_free(&names);
    return may;
}

// LOCK TABLES commits an open transaction, which must be replicated.
void dumped_sequences_allow_lock(void *session, const struct statement *statement) {
    if (statement_begins_with(statement, "LOCK ") && !statement_has(statement, "WRITE ") && mariadb.transaction(session) == UINT64_MAX &&
        may_reach_sequence(session, statement)) {
        locker.session = session;
        locker.replicates = mariadb.session_value(mariadb_variable("wsrep_on"), session, NULL);
        *locker.replicates = false;
    }
}

bool dumped_sequences_are_being_locked(const void *session) { return session && locker.session == session; }

void dumped_sequences_end_lock(const void *session) {
    if (dumped_sequences_are_being_locked(session)) {
        *locker.replicates = true;
        locker.session = NULL;
    }
}

// The conditions are those of a write to a system table. Any other statement locks a sequence only to draw a value.
bool dumped_sequences_get_row(void *session, struct object_name sequence) {
    if (!mariadb_runs(session, "insert replace ") || mariadb.has_cached_rows(session)) {
        return false;
    }
    const struct statement statement = mariadb_statement(session);
    struct lexer lexer = lexer_begin(&statement);
    while (lexer_advance(&lexer) && token_is(lexer.token, "IGNORE INTO ")) {
    }
    const char *current = mariadb.database(session)->at;
    struct text names = {0};
    struct object_name target = {0};
    statement_add_name(lexer, current ? current : "", &names);
    const bool is_target = names_next(&names, &target.database, &target.name) && strcmp(target.database, sequence.database) == 0 &&
                           strcmp(target.name, sequence.name) == 0;
    text_free(&names);
    return is_target && !statement_has(&statement, "SELECT ") &&
           !mariadb.lacks_on_database(session, PRIVILEGE_INSERT, sequence.database, NULL, NULL, true, true);
}
