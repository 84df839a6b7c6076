// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "prepared.h"

#include "base/symbols.h"
#include "mysql/server/settings.h"
#include "sql/statement.h"
#include "sql/table_ddl.h"
#include "strict.h"

#include <pthread.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

enum { REMEMBERED_MAX = 4096 };

// Hashes of the variables by which the server parses DDL. It logs the values that they have when the statement runs.
struct parser {
    uint64_t of_words;
    uint64_t of_texts; // these concern only strings, letters beyond ASCII, and the names of engines
};

// The latest DDL that the server keeps for a session.
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct kept {
    uint64_t hash;           // of the session and the text
    struct parser parsed_by; // all zero for a statement of a procedure, which brings its own
    bool has_run;
} kept[REMEMBERED_MAX];
static size_t kept_count;

// Under the lock.
static struct kept *find_or_add(uint64_t thread_id, const char *text, size_t length) {
    const uint64_t hash = XXH3_64bits_withSeed(text, length, thread_id);
    for (size_t i = 0; i < kept_count && i < REMEMBERED_MAX; i++) {
        if (kept[i].hash == hash) {
            return &kept[i];
        }
    }
    struct kept *added = &kept[kept_count++ % REMEMBERED_MAX];
    *added = (struct kept){.hash = hash};
    return added;
}

static struct parser parser_of(THD *thread) {
    const uint64_t values[] = {server_sql_mode(thread), (uintptr_t)server.client_charset(thread),
                               *(const uintptr_t *)server.session_place(server.variables[VARIABLE_CONNECTION_COLLATION], thread)};
    const uint64_t of_words[] = {server_sql_mode(thread) & MODES_OF_GRAMMAR, server_flag(thread, VARIABLE_EXPLICIT_TIMESTAMPS)};
    return (struct parser){XXH3_64bits(of_words, sizeof of_words) | 1, XXH3_64bits(values, sizeof values)};
}

static bool is_parsed_alike(struct parser one, struct parser other, const struct audit_query *query, const struct statement *statement) {
    bool has_texts = statement_has(statement, "ENGINE ");
    for (size_t i = 0; i < query->length; i++) {
        has_texts |= query->text[i] & 0x80 || query->text[i] == '\'' || query->text[i] == '"';
    }
    return one.of_words == other.of_words && (!has_texts || one.of_texts == other.of_texts);
}

// True: the statement has the error after which the server parses and runs it again. Of all DDL on tables it does that only for CREATE.
static bool is_parsed_again(THD *thread, const struct audit_query *query) {
    bool (*ask)(THD *);
    if (!symbol_bind(&ask, SYMBOL_ASK_TO_REPREPARE) || !ask(thread)) {
        return false;
    }
    pthread_mutex_lock(&lock);
    find_or_add(query->thread_id, query->text, query->length)->has_run = false;
    pthread_mutex_unlock(&lock);
    return true;
}

void prepared_command_begins(THD *thread, const struct audit_command *command) {
    *session_value(thread, SESSION_PREPARES_AS) = command->command == COMMAND_PREPARE ? command->thread_id : 0;
    *session_value(thread, SESSION_RUNS_PREPARED) = command->command == COMMAND_EXECUTE;
}

void prepared_follow(THD *thread, const struct audit_query *query, enum statement_kind kind) {
    const bool begins = query->subclass & AUDIT_QUERY_START;
    if (kind == STATEMENT_PREPARE) {
        *session_value(thread, SESSION_PREPARES_AS) = begins ? query->thread_id : 0;
    } else if (kind == STATEMENT_CONTAINER) {
        *session_value(thread, SESSION_RUNS_PREPARED) = begins;
    }
}

bool prepared_parse_begins(THD *thread, struct server_text text) {
    const uint64_t thread_id = *session_value(thread, SESSION_PREPARES_AS);
    if (thread_id && statement_begins_with(&(struct statement){text.at, text.length, 0, server.version},
                                           "CREATE ALTER DROP RENAME TRUNCATE GRANT REVOKE ")) {
        pthread_mutex_lock(&lock);
        struct kept *statement = find_or_add(thread_id, text.at, text.length);
        statement->parsed_by = parser_of(thread);
        statement->has_run = false;
        pthread_mutex_unlock(&lock);
    }
    return thread_id != 0 || *session_value(thread, SESSION_RUNS_PREPARED);
}

bool prepared_allows(THD *thread, const struct audit_query *query, const struct statement *statement) {
    if (query->subclass == AUDIT_OUTERMOST_START && !*session_value(thread, SESSION_RUNS_PREPARED)) {
        return true;
    }
    pthread_mutex_lock(&lock);
    struct kept *now = find_or_add(query->thread_id, query->text, query->length);
    const struct kept before = *now;
    now->has_run = true;
    pthread_mutex_unlock(&lock);
    if (before.parsed_by.of_words && !is_parsed_alike(before.parsed_by, parser_of(thread), query, statement)) {
        return strict_allows("This DDL was prepared under another sql_mode, character set or explicit_defaults_for_timestamp, and the "
                             "other nodes would read it by the present values. Prepare it again");
    }
    // The server keeps the name that it has generated for a check in memory that it frees after the first run. The second run fails, or
    // gives the check whatever is there by then, while the other nodes generate a proper name.
    if (!before.has_run || !table_ddl_read(statement).has_unnamed_check) {
        return true;
    }
    return !is_parsed_again(thread, query) &&
           strict_allows("When a procedure or a prepared statement runs this DDL again, MySQL gives its check a random name, which the "
                         "other nodes would not have. Name the check: CONSTRAINT name CHECK (...)");
}
