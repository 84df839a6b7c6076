// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "client_statement.h"

#include "created_table.h"
#include "current_database.h"
#include "dumped_sequences.h"
#include "new_engine.h"
#include "own_statement.h"
#include "server.h"
#include "sql/statement.h"
#include "strict.h"
#include "system_tables.h"

#include <string.h>
#include <strings.h>

// Scripts may set binlog_format by these numbers, so no release of the server can change them.
enum { FORMAT_STATEMENT = 1, FORMAT_ROW = 2 };
enum { COMMAND_QUERY = 3 };

static void *format_variable;
static void *checks_variable;

// Of the statement that the thread's client has sent as text. A thread runs one at a time, but the server's thread pool
// may end a statement on another thread.
static _Thread_local struct outermost {
    const void *session;
    struct server_string text;
    int open; // this statement, and those of stored programs within it
    bool has_own_format; // which the session gets back afterwards
    unsigned long own_format;
} outermost;

// The statements that the thread's client has sent together, while some of them have yet to run.
static _Thread_local struct request {
    const void *session;
    struct server_string text;
} request;

// The session whose present statement is PREPARE, or NULL. While it prepares, the server shows only the statement that is prepared.
static _Thread_local const void *preparer;

// The prepared statement that the thread's client executes. The server announces none that a stored program executes.
static _Thread_local struct execution {
    unsigned long long query_id;
    const char *text;
} execution;

bool client_statement_prepare(void) {
    format_variable = mariadb_variable("binlog_format");
    checks_variable = mariadb_variable("unique_checks");
    return format_variable && checks_variable;
}

bool client_statement_is_in_row_format(void *session) { return *mariadb_choice_of(format_variable, session) == FORMAT_ROW; }

bool client_statement_is_outermost(void *session) {
    return outermost.session == session && (uintptr_t)mariadb.text(session)->at - (uintptr_t)outermost.text.at < outermost.text.length;
}

bool client_statement_is_in_request(void *session) {
    return request.session == session && (uintptr_t)mariadb.text(session)->at - (uintptr_t)request.text.at < request.text.length &&
           mariadb.protocol_command(session) == COMMAND_QUERY;
}

void client_statement_note_execution(void *session) {
    execution = (struct execution){mariadb.query_id(session), mariadb.text(session)->at};
}

bool client_statement_is_of_client(void *session) {
    return client_statement_is_in_request(session) ||
           (execution.query_id == mariadb.query_id(session) && execution.text == mariadb.text(session)->at);
}

bool client_statement_only_prepares(const void *session) { return session == preparer; }

static void note_if_preparer(const void *session, const struct statement *statement) {
    preparer = statement_begins_with(statement, "PREPARE ") ? session : NULL;
}

static const char *current_database_of(void *session) { return mariadb.database(session)->at ? mariadb.database(session)->at : ""; }

// A write that travels as text can change other rows on other nodes. Tools for checksums count on that with REPLACE ... SELECT: as rows it
// would make all nodes seem equal, so it is refused later. The server itself sends CREATE TABLE ... SELECT as rows.
static void replicate_as_rows(void *session, const struct statement *statement) {
    unsigned long *format = mariadb_choice_of(format_variable, session);
    if (*format != FORMAT_ROW && !statement_begins_with(statement, "SET SHOW CREATE ") && !statement_has(statement, "binlog_format ") &&
        !(*format == FORMAT_STATEMENT && statement_begins_with(statement, "REPLACE ") && statement_has(statement, "SELECT "))) {
        outermost.has_own_format = true;
        outermost.own_format = *format;
        *format = FORMAT_ROW;
    }
}

// The variable is one bit of the session's options. Its place is used only if it holds what the server gives for those.
void client_statement_check_uniqueness(void *session) {
    if (mariadb.options(session, OPTION_NO_UNIQUE_CHECKS) && mariadb.replicates(session)) {
        long long *options = mariadb.session_value(checks_variable, session, NULL);
        *options &= *options == mariadb.options(session, -1) ? ~(long long)OPTION_NO_UNIQUE_CHECKS : -1;
    }
}

// SET STATEMENT takes effect later than the guard can undo it. Without IGNORE the client gets an error, and the transaction is aborted.
static void refuse_unchecked_load(struct provider *p, void *session, const struct statement *statement) {
    const struct server_string *whole = mariadb.text(session);
    const struct statement settings = {whole->at, whole->length - statement->length, 0, VERSION_OF_MARIADB};
    if (settings.length > 0 && statement_has(&settings, "unique_checks ") && statement_begins_with(statement, "INSERT LOAD CREATE ") &&
        statement_has(statement, "IGNORE LOCAL ")) {
        strict_allows_write(p, session, "after a duplicate only this node would lose all rows of the statement. Leave unique_checks out");
    }
}

// If CREATE TABLE ... SELECT fails, InnoDB drops the new table within the statement's transaction, and so commits that.
static void refuse_write_within_creation(struct provider *p, void *session, const struct statement *statement) {
    if (statement_begins_with(statement, "INSERT REPLACE UPDATE DELETE ") && created_table_is_being_filled()) {
        strict_allows_write(p, session, "if CREATE TABLE ... SELECT fails, only this node keeps what its functions have written. Create "
                            "the table first, and then fill it");
    }
}

// The server takes the trigger for one of the temporary table, and sends nothing. It then drops the trigger of the other table.
static void refuse_drop_of_hidden_trigger(struct provider *p, void *session, const struct statement *statement) {
    if (!statement_begins_with(statement, "DROP ") || !statement_is_about(statement, "TRIGGER ")) {
        return;
    }
    struct text names = {0};
    struct text table = {0};
    struct object_name trigger = {0};
    statement_add_objects(statement, current_database_of(session), &names);
    if (names_next(&names, &trigger.database, &trigger.name) &&
        catalog_read(trigger, "SELECT event_object_table FROM information_schema.triggers WHERE trigger_schema = %d AND trigger_name = %n",
                     &table) && table.length > 0 && mariadb_has_temporary_table(session, trigger.database, table.at)) {
        strict_allows_write(p, session, "only this node would drop the trigger. Drop the temporary table %s first", table.at);
    }
    text_free(&names);
    text_free(&table);
}

// The server refuses only the other forms of KILL for a statement that all nodes run.
static void refuse_kill_of_account(struct provider *p, void *session, const struct statement *statement) {
    if (own_statement_is_running() && statement_begins_with(statement, "KILL ") && statement_has(statement, "USER ")) {
        strict_allows_write(p, session, "KILL USER could stop running DDL on this node alone. Kill the account's sessions by their ids");
    }
}

// Nearly all statements are of this kind, so their text is not cut into words. Their table locks are judged all the same.
static bool needs_no_rule(void *session) {
    static const char *const beginnings[] = {"SELECT", "UPDATE", "INSERT", "DELETE", "COMMIT", "BEGIN"};
    const struct server_string *text = mariadb.text(session);
    for (size_t i = 0; i < sizeof beginnings / sizeof *beginnings; i++) {
        if (text->length >= strlen(beginnings[i]) && strncasecmp(text->at, beginnings[i], strlen(beginnings[i])) == 0) {
            return !mariadb.options(session, OPTION_TABLE_LOCK | OPTION_NO_FOREIGN_KEY_CHECKS) &&
                   client_statement_is_in_row_format(session);
        }
    }
    return false;
}

// The text of a stored program's statement cannot lie where that of its caller does.
bool client_statement_is_within(void *session) { return outermost.session == session && outermost.text.at != mariadb.text(session)->at; }

bool client_statement_begin(struct provider *p, void *session) {
    const bool begins = !client_statement_is_within(session) && mariadb.protocol_command(session) == COMMAND_QUERY;
    if (begins) {
        outermost = (struct outermost){.session = session, .text = *mariadb.text(session)};
        request = (struct request){session, outermost.text};
    }
    outermost.open++;
    preparer = NULL;
    client_statement_check_uniqueness(session);
    if (!mariadb.replicates(session) || mariadb.is_replica(session)) { // a replica logs a statement only when it has run
        return false;
    }
    if (begins && needs_no_rule(session)) {
        return false;
    }
    const struct statement statement = mariadb_statement(session);
    note_if_preparer(session, &statement);
    refuse_unchecked_load(p, session, &statement);
    refuse_write_within_creation(p, session, &statement);
    refuse_drop_of_hidden_trigger(p, session, &statement);
    refuse_kill_of_account(p, session, &statement);
    if (begins && statement_begins_with(&statement, "CREATE ALTER ") && current_database_is_stale(session)) {
        current_database_refresh(session);
    }
    if (begins && p->options.strictness == STRICTNESS_ENFORCING) {
        replicate_as_rows(session, &statement);
    }
    if (begins && p->options.strictness != STRICTNESS_OFF) {
        system_tables_keep_own_state(p, session, &statement);
        new_engine_drop_options(p, session, statement);
    }
    if (begins) {
        dumped_sequences_allow_lock(session, &statement);
    }
    return !begins || mariadb.options(session, OPTION_TABLE_LOCK);
}

bool client_statement_look_ahead(struct provider *p, void *session, bool has_succeeded, struct statement *next) {
    if (!client_statement_is_in_request(session)) {
        return false;
    }
    const struct server_string *ended = mariadb.text(session);
    const size_t offset = (size_t)(ended->at - request.text.at) + ended->length + 1; // behind the semicolon
    if (!has_succeeded || offset >= request.text.length) {
        request.session = NULL;
    } else if (mariadb.replicates(session)) {
        const struct statement rest = {request.text.at + offset, request.text.length - offset, 0, VERSION_OF_MARIADB};
        *next = statement_without_settings(rest);
        note_if_preparer(session, next);
        new_engine_drop_options(p, session, *next);
        return mariadb.options(session, OPTION_TABLE_LOCK);
    }
    return false;
}

bool client_statement_end(void *session) {
    preparer = NULL;
    // The server makes a new copy of the text when it retries a statement, so the text alone does not tell.
    outermost.open -= outermost.open > 0;
    const bool is_own = outermost.session == session;
    if (is_own && outermost.open > 0 && !client_statement_is_outermost(session)) {
        return false;
    }
    if (is_own && outermost.has_own_format) {
        *mariadb_choice_of(format_variable, session) = outermost.own_format;
    }
    outermost.session = NULL;
    return true;
}
