// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The data of a batch, and the proof that a server takes batches.
#include "base/provider.h"
#include "check.h"
#include "mariadb/batch_proof.h"
#include "write_set/batch.h"

#include <ctype.h>
#include <string.h>

enum { COMMITS = 40, NO_FOREIGN_KEY_CHECKS = 2, HAS_TRIGGERS = 0x40, NO_WORD = 11 };

// What a MariaDB exports.
EXPORT char opt_bin_log;
EXPORT uint64_t wsrep_gtid_server[NO_WORD + 1];
static int is_myisam;

EXPORT void *_current_thd(void);
EXPORT void *_current_thd(void) { return &is_myisam; }
EXPORT const char *wsrep_thd_transaction_state_str(const void *session);
EXPORT const char *wsrep_thd_transaction_state_str(const void *session) { return session ? "committing" : "void"; }
EXPORT int thd_non_transactional_update(const void *session);
EXPORT int thd_non_transactional_update(const void *session) { return *(const int *)session; }

static void add_event(struct text *to, enum binlog_type type, uint8_t table_id, uint8_t flags, char table, uint8_t second) {
    const uint8_t more_flags = type == BINLOG_TABLE_MAP && table == 'z' ? HAS_TRIGGERS : 0;
    const uint8_t body[] = {table_id, 0, 0, 0, 0, 0, flags, more_flags, 1, 'd', 0, 1, (uint8_t)table, 0};
    const size_t at = to->length;
    binlog_add_header(to, type, sizeof body);
    text_add(to, body, sizeof body);
    to->at[at] = (char)second;
}

// Three characters stand for an event: its kind, its table's name and its table's number. The kinds are m for a map, t for the text of a
// statement, q for a query, and i and u for inserted and updated rows. A capital ends its statement, and a ' begins the next second.
// Table z has triggers.
static struct text events_from(const char *description) {
    struct text events = {0};
    uint8_t second = 0;
    for (const char *at = description; *at; at += at[3] ? 4 : 3) {
        second += *at == '\'';
        at += *at == '\'';
        static const enum binlog_type types[] = {['m'] = BINLOG_TABLE_MAP, ['t'] = BINLOG_ANNOTATION, ['q'] = BINLOG_QUERY,
                                                 ['i'] = BINLOG_INSERT_V1, ['u'] = BINLOG_UPDATE_V1};
        add_event(&events, types[tolower(*at)], (uint8_t)(at[2] - '0'), isupper(*at) ? ROWS_END_STATEMENT : 0, at[1], second);
    }
    return events;
}

static struct bytes bytes_of(const struct text *text) { return (struct bytes){(const uint8_t *)text->at, text->length}; }

static bool admits(const char *description) {
    struct text events = events_from(description);
    const bool is_admitted = batch_admits(bytes_of(&events));
    text_free(&events);
    return is_admitted;
}

static void a_member_has_only_whole_statements_of_rows(void) {
    CHECK(admits("ta0 ma1 Ia1") && admits("ma1 mb2 ia1 Ub2 ta0 ma1 Ua1"));
    CHECK(!admits("") && !admits("ma1 ia1") && !admits("ma1 Ia1 ma1") && !admits("ma1 Ia1 qa0 ma1 Ia1"));
    struct text events = events_from("ma1 Ia1");
    CHECK(!batch_admits((struct bytes){bytes_of(&events).at, events.length - 1}));
    events.at[events.length / 2 + ROWS_FLAGS_OFFSET] |= NO_FOREIGN_KEY_CHECKS;
    CHECK(!batch_admits(bytes_of(&events)));
    text_free(&events);
}

static bool become(const char *first, const char *second, const char *expected) {
    struct text texts[] = {events_from(first), events_from(second), events_from(expected)};
    struct batch batch = {0};
    batch_add(&batch, bytes_of(&texts[0]));
    batch_add(&batch, bytes_of(&texts[1]));
    const bool is_same = batch_finish(&batch) && batch.data.length == texts[2].length &&
                         memcmp(batch.data.at, texts[2].at, texts[2].length) == 0;
    batch_free(&batch);
    for (size_t i = 0; i < 3; i++) {
        text_free(&texts[i]);
    }
    return is_same;
}

static void like_statements_become_one(void) {
    CHECK(become("ta0 ma7 Ua7", "ta0 ma9 Ua9", "ma1 ua1 Ua1"));
    CHECK(become("ma7 Ia7 mb8 Ib8", "mb7 Ib7", "ma1 mb2 ia1 ib2 Ib2")); // two origins give a number to different tables
}

static void other_statements_stay_apart(void) {
    CHECK(become("ma7 Ua7", "ma7 Ia7", "ma1 Ua1 ma1 Ia1"));
    CHECK(become("ma7 Ua7", "'ma7 Ua7", "ma1 Ua1 'ma1 Ua1"));
    CHECK(become("ma7 Ua7 ta0 ma7 mb8 ua7 Ub8", "ma7 Ua7", "ma1 Ua1 ma7 mb8 ua7 Ub8 ma1 Ua1"));
    CHECK(become("ma7 Ua7", "mz8 Uz8", "ma1 Ua1 mz8 Uz8"));
}

static void ignore_log(wsrep_log_level_t level, const char *text) { (void)level, (void)text; }

static struct batch_proof proof;
static struct provider provider = {.batch_proof = &proof, .args.logger_cb = ignore_log};

// The server keeps its count of commits in one word, and a copy in another.
static void commit(const char *description, int count, int copy) {
    struct text events = events_from(description);
    const bool is_sampled = batch_proof_learn(&provider, bytes_of(&events));
    wsrep_gtid_server[copy] = ++wsrep_gtid_server[count];
    wsrep_gtid_server[NO_WORD] = 0;
    if (is_sampled) {
        batch_proof_committed(&provider);
    }
    text_free(&events);
}

static enum batch_proof_state state_after_commits(int count, int copy) {
    memset(&proof, 0, sizeof proof);
    memset(wsrep_gtid_server, 0, sizeof wsrep_gtid_server);
    for (int i = 0; i < COMMITS; i++) {
        commit("ma1 Ia1", count, copy);
    }
    CHECK(count == NO_WORD || wsrep_gtid_server[count] == COMMITS);
    return proof.state;
}

static void the_count_of_commits_is_found_or_left_alone(void) {
    CHECK(state_after_commits(NO_WORD, NO_WORD) == PROOF_FAILED && state_after_commits(5, 4) == PROOF_FAILED);
    CHECK(state_after_commits(3, NO_WORD) == PROOF_HOLDS && (void *)proof.commit_count == &wsrep_gtid_server[3]);
    CHECK(state_after_commits(9, 10) == PROOF_HOLDS);
    batch_proof_count_commits(&proof, 5);
    CHECK(wsrep_gtid_server[9] == COMMITS + 5 && wsrep_gtid_server[10] == COMMITS);
}

static bool covers(const char *description) {
    struct text events = events_from(description);
    const bool is_covered = batch_proof_covers(&proof, bytes_of(&events));
    text_free(&events);
    return is_covered;
}

static void a_table_must_have_shown_that_it_rolls_back(void) {
    CHECK(state_after_commits(9, 10) == PROOF_HOLDS && covers("ma5 Ua5") && covers("ma1 mb2 Ia1"));
    commit("ma1 mb2 Ia1 mc2 Ic2", 9, 10); // b is only mapped
    CHECK(!covers("ma1 mb2 ia1 Ib2"));
    is_myisam = 1;
    commit("mb2 Ib2", 9, 10);
    CHECK(!covers("mb2 Ib2"));
    is_myisam = 0;
    commit("mb2 Ib2", 9, 10);
    CHECK(covers("ma1 mb2 ia1 Ib2"));
    batch_proof_forget_tables(&proof);
    CHECK(!covers("ma1 Ia1"));
}

int main(void) {
    a_member_has_only_whole_statements_of_rows();
    like_statements_become_one();
    other_statements_stay_apart();
    the_count_of_commits_is_found_or_left_alone();
    a_table_must_have_shown_that_it_rolls_back();
    puts("batch: ok");
    return 0;
}
