// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "sequence_ddl.h"

#include "base/text.h"
#include "hidden_members.h"
#include "local_query.h"
#include "server_classes.h"

#include <pthread.h>
#include <stdint.h>

#define FIRST_SAMPLE_CACHE INT64_C(7310868740285591)

enum { SAMPLES_MAX = 8, PADDING_BYTES = 256 };
enum { SESSION_WORDS = 256, PARSED_WORDS = 2048, DEFINITION_WORDS = 20, ER_NOT_SUPPORTED_YET = 1235 };

typedef bool execution(void *command, void *session);

struct cache_place {
    size_t definition_word; // where the parsed statement points to the sequence's definition; 0: not known
    size_t cache_word;      // in the definition
};

static struct {
    execution *create, *alter;
    int (*kind_of_statement)(const void *session);
    void (*raise_error)(unsigned error, const char *format, unsigned long flags, ...);
    size_t parsed_word; // where a session points to what the parser has made of its statement
    struct cache_place place;
} server;

// Whoever holds this has one sample statement under way.
static pthread_mutex_t sampling = PTHREAD_MUTEX_INITIALIZER;
static struct {
    int64_t cache;
    struct cache_place found;
} sample;

static bool (*may_have_cache)(void *session);

static _Thread_local struct {
    int64_t *place;
    int64_t size;
} hidden_cache;

static void *const *parsed_by(void *session) { return ((void **)session)[server.parsed_word]; }

// The function reads a number in the parsed statement. If each word of a session points one number further, its answer shows the word.
static bool probe_session(void) {
    static int numbers[SESSION_WORDS + PARSED_WORDS * 2];
    const int *same[SESSION_WORDS];
    const int *ascending[SESSION_WORDS];
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) {
        numbers[i] = (int)i;
    }
    for (size_t i = 0; i < SESSION_WORDS; i++) {
        same[i] = numbers;
        ascending[i] = numbers + i;
    }
    server.parsed_word = (size_t)(server.kind_of_statement(ascending) - server.kind_of_statement(same));
    return server.parsed_word > 0 && server.parsed_word < SESSION_WORDS;
}

// An object that lies just before the definition seems to have the number too, but further back.
static void find_sample(void *session) {
    size_t definition_word = 0;
    size_t cache_word = DEFINITION_WORDS;
    for (size_t word = 1; word < PARSED_WORDS; word++) {
        const void *address = NULL;
        int64_t definition[DEFINITION_WORDS];
        const bool is_read = hidden_member_peek(parsed_by(session) + word, &address, sizeof address) && address &&
                             hidden_member_peek(address, definition, sizeof definition);
        for (size_t i = 0; is_read && i < cache_word; i++) {
            if (definition[i] == sample.cache) {
                definition_word = word;
                cache_word = i;
            }
        }
    }
    sample.found = (struct cache_place){definition_word, cache_word};
}

// The blanks move the definition to another address in each sample.
static struct cache_place take_sample(int number) {
    struct text statement = {0};
    struct text error = {0};
    sample.cache = FIRST_SAMPLE_CACHE + number;
    sample.found = (struct cache_place){0};
    text_format(&statement, "ALTER SEQUENCE mysql.carillon_sample CACHE %*lld", number * PADDING_BYTES, (long long)sample.cache);
    if (!statement.failed) {
        local_query(statement.at, &error);
    }
    text_free(&statement);
    text_free(&error);
    return sample.found;
}

// A word that the parser has not set can point to the definition by chance. So two samples in a row must agree.
static bool knows_place_of_cache(void) {
    pthread_mutex_lock(&sampling);
    struct cache_place former = {0};
    for (int number = 0; !server.place.definition_word && number < SAMPLES_MAX; number++) {
        const struct cache_place found = take_sample(number);
        if (found.definition_word == former.definition_word && found.cache_word == former.cache_word) {
            server.place = found;
        }
        former = found;
    }
    const bool knows = server.place.definition_word != 0;
    pthread_mutex_unlock(&sampling);
    return knows;
}

void sequence_ddl_restore_cache(void) {
    if (hidden_cache.place) {
        *hidden_cache.place = hidden_cache.size;
        hidden_cache.place = NULL;
    }
}

static bool execute(execution *original, void *command, void *session) {
    if (may_have_cache(session) && knows_place_of_cache()) {
        hidden_cache.place = (int64_t *)parsed_by(session)[server.place.definition_word] + server.place.cache_word;
        hidden_cache.size = *hidden_cache.place;
        *hidden_cache.place = 0;
    }
    const bool has_failed = original(command, session);
    sequence_ddl_restore_cache();
    return has_failed;
}

static bool create(void *command, void *session) { return execute(server.create, command, session); }

static bool alter(void *command, void *session) {
    if (!local_query_runs_here()) {
        return execute(server.alter, command, session);
    }
    find_sample(session);
    server.raise_error(ER_NOT_SUPPORTED_YET, "The sample statement does not run", 0);
    return true;
}

bool sequence_ddl_install(bool (*judge)(void *session)) {
    may_have_cache = judge;
    return local_query_is_possible() && symbol_bind(&server.raise_error, SYMBOL_MY_PRINTF_ERROR) &&
           symbol_bind(&server.kind_of_statement, SYMBOL_THD_SQL_COMMAND) && probe_session() &&
           server_class_replace("Sql_cmd_alter_sequence", SYMBOL_ALTER_SEQUENCE_EXECUTE, &server.alter, (void *)alter) &&
           server_class_replace("Sql_cmd_create_sequence", SYMBOL_CREATE_TABLE_EXECUTE, &server.create, (void *)create);
}
