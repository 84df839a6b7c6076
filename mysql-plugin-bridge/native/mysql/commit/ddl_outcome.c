// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "ddl_outcome.h"

#include "base/intended_wait.h"
#include "base/park.h"
#include "base/provider.h"
#include "digest/digest.h"
#include "keys/catalog.h"
#include "mysql/admission/turns.h"
#include "mysql/node/node.h"
#include "mysql/server/sql.h"
#include "mysql/statements/names.h"
#include "order/votes.h"

// Later DDL waits with its locks, which the reading may need. So the wait must end by itself.
#define PATIENCE (200 * MS)

_Static_assert((int)SQL_FIELDS_MAX >= (int)READER_FIELDS, "a digest reads more fields than a session of the plugin gives");

// For a statement that turns out not to travel, which is known only when it has run.
struct unsent {
    struct text tables;
    char words[OUTCOME_WORDS_BYTES];
    struct table_sum before;
    struct table_sum after;
    uint64_t other_changes;
    int64_t seqno;
};

struct reading {
    struct unsent unsent;
    struct ddl_text ddl;
    struct text before;
    struct text event; // as it travels, so that all nodes read the same text
    struct text *outcome;
    int64_t seqno;
    unsigned error;
    bool needs_turn;
    bool is_of_client;
};

static _Thread_local struct reading running;

// Clients of this node may run DDL side by side, and a statement's objects can be read only when it has released them.
static _Atomic int64_t latest_seqno;
static _Atomic uint32_t unread_statements;

// The server has no shorter wait for a lock. Only the verbose text has the row format of a table that has got the default one.
static struct server_reader reader_of(struct sql *sql) {
    const bool is_set = sql && sql_run(sql, "SET sql_quote_show_create = 1, time_zone = '+00:00', lock_wait_timeout = 1, "
                                            "show_create_table_verbosity = 1");
    return (struct server_reader){.select = sql_read, .session = is_set ? sql : NULL, .version = (uint32_t)server.version};
}

static void read_before(struct sql *sql, void *context) {
    struct reading *reading = context;
    const struct server_reader reader = reader_of(sql);
    if (reader.session) {
        digest_read_before(&reader, &reading->ddl, &reading->before);
    }
    reading->unsent.before = digest_sum_tables(&reader, &reading->unsent.tables);
}

static void read_after_unsent(struct sql *sql, void *context) {
    struct reading *reading = context;
    const struct server_reader reader = reader_of(sql);
    reading->unsent.after = digest_sum_tables(&reader, &reading->unsent.tables);
}

static void read_outcome(struct sql *sql, void *context) {
    struct reading *reading = context;
    struct server_reader reader = reader_of(sql);
    reader.is_beside_client = reading->is_of_client;
    text_clear(reading->outcome);
    digest_add_outcome(&reader, &reading->ddl, (struct ddl_result){reading->error, false, &reading->before}, reading->outcome);
}

// Not as an errand, because the rows of a large table take long, and commits wait for errands.
static bool read_in_own_thread(void (*read)(struct sql *, void *context)) {
    struct sql_thread thread = {0};
    const bool is_started = sql_thread_start(&thread, read, &running);
    intended_wait_begin();
    sql_thread_join(&thread);
    intended_wait_end();
    return is_started;
}

void ddl_outcome_begin(const struct statement *statement, const char *database) {
    ddl_outcome_forget();
    running.ddl = (struct ddl_text){*statement, database, "", ""};
    if (!sql_is_own_thread() && touched_objects(&running.ddl, &running.unsent.tables) != OBJECT_TABLE) {
        text_free(&running.unsent.tables);
    }
    digest_copy_words(statement, running.unsent.words);
    running.unsent.other_changes = catalog_changes_by_other_threads();
    if (running.unsent.tables.length > 0 || digest_needs_before(&running.ddl)) {
        read_in_own_thread(read_before);
    }
}

// A few statements commit twice. Their first commit is then left to the other nodes.
static void keep(int64_t seqno, struct bytes event) {
    unread_statements += running.seqno == 0;
    running.seqno = seqno;
    latest_seqno = seqno;
    text_clear(&running.event);
    text_add(&running.event, event.at, event.length);
}

void ddl_outcome_commits(int64_t seqno, struct bytes events) {
    const int64_t until = now_ns() + PATIENCE;
    for (uint32_t unread; running.seqno == 0 && (unread = unread_statements) > 0 && now_ns() < until;) {
        park(&unread_statements, unread, until);
    }
    struct bytes event = {0};
    while (binlog_next(&events, &event) && binlog_type(event) != BINLOG_QUERY) {
    }
    keep(seqno, event);
    running.needs_turn = running.before.length > 0;
    if (running.needs_turn) {
        turn_hold_own_clients(server.current_thread());
    }
}

void ddl_outcome_commits_unsent(int64_t seqno) { running.unsent.seqno = seqno; }

bool ddl_outcome_is_unsent(void) { return running.seqno == 0 && running.unsent.seqno != 0 && running.unsent.before.is_read; }

// The statement may have changed, renamed and dropped tables of other engines, which only this node has. Beside DDL of other sessions it is
// not known who has made a change.
bool ddl_outcome_check_unsent(void) {
    const struct unsent *unsent = &running.unsent;
    if (!read_in_own_thread(read_after_unsent) || !unsent->after.is_read || catalog_changes_by_other_threads() != unsent->other_changes ||
        (unsent->after.shared == unsent->before.shared && unsent->after.local <= unsent->before.local)) {
        return true;
    }
    const char *database = NULL;
    const char *table = NULL;
    names_next(&unsent->tables, &database, &table);
    node_differs(node_provider(), unsent->seqno, "DDL %lld has not had the same outcome on all nodes: '%s' has changed table %s.%s on this "
                 "node alone, because the server has not run it as a transaction", (long long)unsent->seqno, unsent->words, database,
                 table);
    return false;
}

void ddl_outcome_is_applied(int64_t seqno, struct bytes event) { keep(seqno, event); }

int64_t ddl_outcome_seqno(void) { return running.seqno; }

void ddl_outcome_make(unsigned error, struct text *outcome) {
    struct query query;
    if (running.event.failed || !binlog_read_query(outcome_bytes(&running.event), &query)) {
        return;
    }
    struct text converted = {0};
    running.ddl = (struct ddl_text){names_readable(query.text, server.charset(query.client_charset, 0), query.sql_mode, &converted),
                                    query.database, query.user, query.host};
    running.is_of_client = !sql_is_own_thread();
    running.outcome = outcome;
    running.error = error;
    const bool is_read = digest_needs_server(&running.ddl) && read_in_own_thread(read_outcome);
    if (!is_read || latest_seqno != running.seqno || (running.needs_turn && !turn_holds_own_clients(server.current_thread()))) {
        read_outcome(NULL, &running); // what it has read may be of a later time
    }
    text_free(&converted);
}

void ddl_outcome_forget(void) {
    if (running.seqno != 0) {
        unread_statements--;
        unpark_all(&unread_statements);
    }
    text_free(&running.unsent.tables);
    text_free(&running.before);
    text_free(&running.event);
    running = (struct reading){0};
}
