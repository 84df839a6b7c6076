// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "rows_elsewhere.h"

#include "base/park.h"
#include "base/provider.h"
#include "mariadb/local_query.h"
#include "node_facts.h"
#include "notes.h"
#include "table_facts.h"

#include <pthread.h>
#include <string.h>

// A node that has not yet applied a TRUNCATE gets so long to change its answer.
#define PATIENCE (3 * SECOND)

#define ASKS "asks_if_empty"
#define ANSWERS "is_empty"

static pthread_mutex_t one_at_a_time = PTHREAD_MUTEX_INITIALIZER;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
// The database, the table, and the time of asking, in hexadecimal and with dots between them. An answer repeats it.
static const char *question;

static void set_question(const char *text) {
    pthread_mutex_lock(&lock);
    question = text;
    pthread_mutex_unlock(&lock);
}

bool rows_elsewhere_may_exist(struct object_name table) {
    struct text text = {0};
    notes_add_digits(&text, table.database, strlen(table.database));
    text_format(&text, ".");
    notes_add_digits(&text, table.name, strlen(table.name));
    text_format(&text, ".%llx", (unsigned long long)now_ns());
    bool may_exist = true;
    if (!text.failed) {
        pthread_mutex_lock(&one_at_a_time);
        set_question(text.at);
        for (const int64_t deadline = now_ns() + PATIENCE; (may_exist = node_facts_lack(ANSWERS, text.at)) && now_ns() < deadline;) {
            node_facts_await(deadline);
        }
        set_question(NULL);
        pthread_mutex_unlock(&one_at_a_time);
    }
    text_free(&text);
    return may_exist;
}

static bool is_empty_here(const char *asked) {
    char database[NAME_BYTES];
    char name[NAME_BYTES];
    const struct object_name table = {database, name};
    const char *rest = notes_read_digits(asked, database);
    notes_read_digits(rest + (*rest == '.'), name);
    return table_facts_read_engine(table) == ENGINE_NONE || catalog_ask(table, "SELECT EXISTS (SELECT 1 FROM %t)") == 0;
}

void rows_elsewhere_add_facts(struct text *facts) {
    pthread_mutex_lock(&lock);
    if (question) {
        text_format(facts, " " ASKS "=%s", question);
    }
    pthread_mutex_unlock(&lock);
    struct text questions = {0};
    node_facts_add_values(ASKS, &questions);
    // The caller reports the server's health, so it must not wait behind a slow query. The next report has the answers then.
    if (questions.length > 0 && !questions.failed && local_query_try_to_reserve()) {
        for (size_t at = 0; at < questions.length; at += strlen(questions.at + at) + 1) {
            if (is_empty_here(questions.at + at)) {
                text_format(facts, " " ANSWERS "=%s", questions.at + at);
            }
        }
        local_query_release();
    }
    text_free(&questions);
}
