// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "rows_elsewhere.h"

#include "base/park.h"
#include "base/provider.h"
#include "mariadb/local_query.h"
#include "node_facts.h"
#include "notes.h"
#include "sql/template.h"
#include "table_facts.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// A node that has not yet applied a TRUNCATE gets so long to change its answer.
#define PATIENCE (3 * SECOND)

#define ASKS_IF_EMPTY "asks_if_empty"
#define IS_EMPTY "is_empty"
#define ASKS_IF_EQUAL "asks_if_equal"
#define IS_EQUAL "is_equal"

// Another node may read its table so many times more slowly than this one.
enum { SLOWNESS = 4, CHECKSUM_BYTES = 24 };

static pthread_mutex_t one_at_a_time = PTHREAD_MUTEX_INITIALIZER;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
// The database, the table and the time of asking, in hexadecimal and with dots between them. A checksum may follow. An answer repeats it.
static const char *question;
static const char *kind_of_question;

// A thread reads the table that another node has asked about, since that may take long. It has this to itself until it has ended.
static struct {
    char *question; // from malloc; NULL: there is no thread
    pthread_t thread;
    bool is_equal;
    _Atomic bool has_ended;
} comparison;
static pthread_mutex_t comparison_lock = PTHREAD_MUTEX_INITIALIZER;

static void set_question(const char *kind, const char *text) {
    pthread_mutex_lock(&lock);
    kind_of_question = kind;
    question = text;
    pthread_mutex_unlock(&lock);
}

static bool lacks_answer(struct object_name table, const char *kind, const char *answer, const char *checksum, int64_t patience) {
    struct text text = {0};
    notes_add_digits(&text, table.database, strlen(table.database));
    text_format(&text, ".");
    notes_add_digits(&text, table.name, strlen(table.name));
    text_format(&text, ".%llx.%s", (unsigned long long)now_ns(), checksum);
    bool lacks = true;
    if (!text.failed) {
        pthread_mutex_lock(&one_at_a_time);
        set_question(kind, text.at);
        for (const int64_t deadline = now_ns() + patience; (lacks = node_facts_lack(answer, text.at)) && now_ns() < deadline;) {
            node_facts_await(deadline);
        }
        set_question(NULL, NULL);
        pthread_mutex_unlock(&one_at_a_time);
    }
    text_free(&text);
    return lacks;
}

bool rows_elsewhere_may_exist(struct object_name table) { return lacks_answer(table, ASKS_IF_EMPTY, IS_EMPTY, "", PATIENCE); }

struct checksum {
    struct object_name table;
    char digits[CHECKSUM_BYTES]; // empty: the table cannot be read
};

static void note_checksum(void *checksum, const char *const *fields) {
    snprintf(((struct checksum *)checksum)->digits, CHECKSUM_BYTES, "%s", fields[1]);
}

static void read_checksum(void *session, void *context) {
    struct checksum *checksum = context;
    struct text query = {0};
    template_fill("CHECKSUM TABLE %t EXTENDED", checksum->table.database, checksum->table.name, &query);
    if (!query.failed) {
        local_query_select(session, query.at, note_checksum, checksum);
    }
    text_free(&query);
}

bool rows_elsewhere_may_differ(struct object_name table) {
    const int64_t began = now_ns();
    struct checksum own = {.table = table};
    local_query_session(read_checksum, &own);
    return !*own.digits || lacks_answer(table, ASKS_IF_EQUAL, IS_EQUAL, own.digits, PATIENCE + SLOWNESS * (now_ns() - began));
}

static struct object_name table_of(const char *asked, char database[NAME_BYTES], char name[NAME_BYTES]) {
    const char *rest = notes_read_digits(asked, database);
    notes_read_digits(rest + (*rest == '.'), name);
    return (struct object_name){database, name};
}

static void *compare(void *unused) {
    char database[NAME_BYTES];
    char name[NAME_BYTES];
    struct checksum own = {.table = table_of(comparison.question, database, name)};
    local_query_session(read_checksum, &own);
    const char *dot = strrchr(comparison.question, '.');
    comparison.is_equal = *own.digits && dot && strcmp(dot + 1, own.digits) == 0;
    comparison.has_ended = true;
    return unused;
}

// Under comparison_lock.
static void end_comparison(void) {
    if (comparison.question) {
        pthread_join(comparison.thread, NULL);
        free(comparison.question);
        comparison.question = NULL;
    }
}

// Of several questions it answers the first. The next one gets its turn when that node has stopped asking.
static void answer_if_equal(struct text *facts) {
    struct text questions = {0};
    node_facts_add_values(ASKS_IF_EQUAL, &questions);
    pthread_mutex_lock(&comparison_lock);
    const bool is_free = questions.length > 0 && !questions.failed && (!comparison.question || comparison.has_ended);
    if (is_free && (!comparison.question || strcmp(comparison.question, questions.at) != 0)) {
        end_comparison();
        comparison.has_ended = false;
        comparison.question = strdup(questions.at);
        if (comparison.question && pthread_create(&comparison.thread, NULL, compare, NULL) != 0) {
            free(comparison.question); // the next report tries again
            comparison.question = NULL;
        }
    } else if (is_free && comparison.is_equal) {
        text_format(facts, " " IS_EQUAL "=%s", comparison.question);
    }
    pthread_mutex_unlock(&comparison_lock);
    text_free(&questions);
}

void rows_elsewhere_stop(void) {
    pthread_mutex_lock(&comparison_lock);
    end_comparison();
    pthread_mutex_unlock(&comparison_lock);
}

static bool is_empty_here(const char *asked) {
    char database[NAME_BYTES];
    char name[NAME_BYTES];
    const struct object_name table = table_of(asked, database, name);
    return table_facts_read_engine(table) == ENGINE_NONE || catalog_ask(table, "SELECT EXISTS (SELECT 1 FROM %t)") == 0;
}

void rows_elsewhere_add_facts(struct text *facts) {
    pthread_mutex_lock(&lock);
    if (question) {
        text_format(facts, " %s=%s", kind_of_question, question);
    }
    pthread_mutex_unlock(&lock);
    answer_if_equal(facts);
    struct text questions = {0};
    node_facts_add_values(ASKS_IF_EMPTY, &questions);
    // The caller reports the server's health, so it must not wait behind a slow query. The next report has the answers then.
    if (questions.length > 0 && !questions.failed && local_query_try_to_reserve()) {
        for (size_t at = 0; at < questions.length; at += strlen(questions.at + at) + 1) {
            if (is_empty_here(questions.at + at)) {
                text_format(facts, " " IS_EMPTY "=%s", questions.at + at);
            }
        }
        local_query_release();
    }
    text_free(&questions);
}
