// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "sequences.h"

#include "base/protections.h"
#include "base/provider.h"
#include "guard/dumped_sequences.h"
#include "guard/node_facts.h"
#include "guard/server.h"
#include "mariadb/sequence_ddl.h"
#include "mariadb/server_classes.h"
#include "reservations.h"
#include "sequence_shares.h"

#include <string.h>

enum { CALL_BYTES = 1024, ER_NOT_FORM_FILE = 1033, ER_NOT_SUPPORTED_YET = 1235 };

typedef long long evaluation(void *call);

// The server evaluates a call of NEXTVAL or SETVAL. If it must write the sequence's row for that, the write fails without an error, and
// the server is left as it was.
struct attempt {
    evaluation *evaluate;
    void *call;
    long long value; // NEXTVAL also returns it if the write has failed
    bool needs_row;
    struct sequence_row row;
    bool may_write; // that row with the following end
    int64_t end;
};

static struct {
    evaluation *next_value, *set_value;
    unsigned long (*connection)(const void *session);
    long long (*seqno)(const void *session);
    size_t is_null_offset; // in a call
} server;

static bool is_installed;
static struct provider *_Atomic served;
static _Thread_local struct attempt *current;

static bool is_replicating_client(const void *session) {
    return served && session && mariadb.replicates(session) && mariadb.is_local(session);
}

// A table that the binary log leaves out is not replicated, and may exist on this node alone.
static bool is_common(const struct sequence *sequence) { return mariadb.passes(*mariadb.binlog_filter, sequence->database); }

static void run(struct attempt *attempt) {
    attempt->needs_row = false;
    ((bool *)attempt->call)[server.is_null_offset] = false; // SETVAL would keep the NULL of an attempt that has failed
    current = attempt;
    attempt->value = attempt->evaluate(attempt->call);
    current = NULL;
}

static int catch_write(struct attempt *attempt, const struct sequence *sequence, const uint8_t *record) {
    struct sequence_row row;
    if (!sequence_read_row(sequence, record, &row)) {
        mariadb.raise_error(ER_NOT_FORM_FILE, "The definition of the sequence %s.%s cannot be read. Check its .frm file and "
                            "open_files_limit", 0, sequence->database, sequence->name);
        return SEQUENCE_NOT_WRITTEN;
    }
    if (attempt->may_write && memcmp(row.values, attempt->row.values, sizeof row.values) == 0) {
        return sequence_write_until(sequence, record, attempt->end);
    }
    attempt->row = row;
    attempt->needs_row = true;
    return SEQUENCE_NOT_WRITTEN;
}

// The binary log gets no row of a statement in total order, and the server logs the text only for DDL.
static void log_insert(void) {
    static _Thread_local unsigned long long logged;
    void *session = mariadb.session();
    if (mariadb_runs(session, "insert replace ") && logged != mariadb.query_id(session)) {
        logged = mariadb.query_id(session);
        mariadb_log_at_once(session, *mariadb.text(session));
    }
}

static int write_row(const struct sequence *sequence, const uint8_t *record) {
    const void *session = mariadb.session();
    if (!served || !is_common(sequence)) {
        return sequence_write(sequence, record);
    }
    if (current) {
        return catch_write(current, sequence, record);
    }
    if (is_replicating_client(session) && !mariadb.is_replica(session) && mariadb_runs(session, WRITES "load ")) {
        mariadb.raise_error(ER_NOT_SUPPORTED_YET, "Carillon refuses this: only this node would get the new row of the sequence %s.%s. Use "
                            "ALTER SEQUENCE or SETVAL", 0, sequence->database, sequence->name);
        return SEQUENCE_NOT_WRITTEN;
    }
    const int error = sequence_write(sequence, record);
    if (!error && mariadb.is_isolated(session)) {
        sequence_share_begin_anew(sequence);
        log_insert();
    } else if (!error && mariadb.is_applier(session)) {
        sequence_share_note_reservation(sequence, reservation_complete(sequence, server.seqno(session)));
    }
    return error;
}

static void lock_table(const struct sequence *sequence) {
    const void *session = mariadb.session();
    if (served && session && mariadb.is_applier(session)) {
        reservation_await_client(sequence);
    }
}

// A replica passes on the rows that it gets from its source. Those of a statement in total order would take that statement's GTID.
static bool is_unlogged(void) {
    const void *session = mariadb.session();
    if (dumped_sequences_are_being_locked(session)) {
        return served;
    }
    return is_replicating_client(session) ? !mariadb.is_replica(session) : served && session && mariadb.is_isolated(session);
}

// The end of `count` values from `first` on, or the row's own end if that comes sooner. Unsigned numbers also suit unsigned sequences.
static int64_t end_after(const struct sequence_row *row, int64_t first, uint64_t count) {
    const int64_t step = row->values[SEQUENCE_INCREMENT] ? row->values[SEQUENCE_INCREMENT] : 1;
    const uint64_t sign = step < 0 ? UINT64_MAX : 1;
    const uint64_t distance = ((uint64_t)row->values[SEQUENCE_END] - (uint64_t)first) * sign;
    return count <= distance / ((uint64_t)step * sign) ? (int64_t)((uint64_t)first + count * (uint64_t)step) : row->values[SEQUENCE_END];
}

// A cache with all the values that are left would make the sequence run out, or begin its next cycle, on all other nodes.
static bool takes_last_value(const struct sequence_row *row) {
    const uint64_t end = (uint64_t)row->values[SEQUENCE_END];
    return end == (uint64_t)row->values[SEQUENCE_MAXIMUM] + 1 || end == (uint64_t)row->values[SEQUENCE_MINIMUM] - 1;
}

// Another client may have filled the cache while this one has waited for its turn, so each round begins with an attempt.
static void draw_from_reservation(struct provider *p, void *session, struct attempt *attempt) {
    struct reserver reserver;
    bool may_try = reserver_begin(&reserver, p, server.connection(session), &attempt->row.sequence);
    while (may_try) {
        const int64_t seen = monitor_reached(&p->apply);
        run(attempt);
        if (!attempt->needs_row) {
            break;
        }
        struct sequence_row *row = &attempt->row;
        const int64_t first = attempt->value;
        row->values[SEQUENCE_END] = end_after(row, first, takes_last_value(row) ? 1 : sequence_share_size(&row->sequence));
        may_try = reserver_order(&reserver, row, seen, &first) != RESERVATION_GIVEN_UP;
    }
    reserver_end(&reserver);
}

// Nobody has reserved these values, so none of them may stay in the cache for other sessions.
static void draw_without_cache(struct attempt *attempt) {
    while (attempt->needs_row) {
        attempt->may_write = true;
        attempt->end = end_after(&attempt->row, attempt->value, 1);
        run(attempt);
    }
}

static long long next_value(void *call) {
    struct provider *p = served;
    if (!p) {
        return server.next_value(call);
    }
    void *session = mariadb.session();
    struct attempt attempt = {.evaluate = server.next_value, .call = call};
    struct sequence sequence;
    run(&attempt);
    // A statement that all nodes run must get the same values on each. The server answers 0 where it only checks a default.
    if (!attempt.needs_row && attempt.value != 0 && mariadb.is_isolated(session) && sequence_of_call(call, &sequence) &&
        is_common(&sequence)) {
        sequence_drop_cache(&sequence);
        run(&attempt);
    }
    if (attempt.needs_row && is_replicating_client(session)) {
        draw_from_reservation(p, session, &attempt);
    } else {
        draw_without_cache(&attempt);
    }
    return attempt.needs_row ? 0 : attempt.value;
}

static bool precedes_end(const struct sequence_row *row, int64_t value) {
    const int64_t distance = (int64_t)((uint64_t)row->values[SEQUENCE_END] - (uint64_t)value);
    return row->values[SEQUENCE_INCREMENT] < 0 ? distance < 0 : distance > 0;
}

// The values up to the new end become the cache, within which the next attempt sets the value without a write.
static enum reservation_result move_end(struct reserver *reserver, const struct sequence_row *row, int64_t seen) {
    const int64_t former_end = sequence_end(&row->sequence);
    return reserver_order(reserver, row, seen, precedes_end(row, former_end) ? &former_end : NULL);
}

// The value may lie within another node's cache. A reservation of no values makes that node drop it.
static enum reservation_result drop_other_cache(struct reserver *reserver, const struct sequence *sequence, int64_t seen) {
    struct attempt rewriting = {0};
    current = &rewriting;
    sequence_rewrite(sequence);
    current = NULL;
    return rewriting.needs_row ? reserver_order(reserver, &rewriting.row, seen, NULL) : RESERVATION_GIVEN_UP;
}

static long long set_value(void *call) {
    struct provider *p = served;
    void *session = p ? mariadb.session() : NULL;
    if (!is_replicating_client(session)) {
        return server.set_value(call);
    }
    struct attempt attempt = {.evaluate = server.set_value, .call = call};
    struct sequence sequence;
    run(&attempt);
    if (attempt.needs_row) {
        sequence = attempt.row.sequence;
    } else if (!sequence_of_call(call, &sequence) || !is_common(&sequence) || !sequence_share_may_be_elsewhere(&sequence)) {
        return attempt.value;
    }
    struct reserver reserver;
    bool may_try = reserver_begin(&reserver, p, server.connection(session), &sequence);
    for (bool is_ordered = false; may_try;) {
        const int64_t seen = monitor_reached(&p->apply);
        run(&attempt);
        if (!attempt.needs_row && (is_ordered || !sequence_share_may_be_elsewhere(&sequence))) {
            break;
        }
        const enum reservation_result result =
            attempt.needs_row ? move_end(&reserver, &attempt.row, seen) : drop_other_cache(&reserver, &sequence, seen);
        is_ordered = result == RESERVATION_APPLIED;
        may_try = result != RESERVATION_GIVEN_UP;
    }
    reserver_end(&reserver);
    return attempt.value;
}

// A server of release 1.0.0 would refuse the statement when it applies it. Under LOCK TABLES nothing would put the size back.
static bool may_have_cache(void *session) {
    return served && mariadb.replicates(session) && !mariadb.options(session, OPTION_TABLE_LOCK) &&
           (!mariadb.is_local(session) || !node_facts_lack("reserves_values", "1"));
}

// The constant NULL does nothing but mark itself so.
static bool probe_call(void) {
    evaluation *evaluate_null;
    _Alignas(16) char call[CALL_BYTES] = {0};
    if (!symbol_bind(&evaluate_null, SYMBOL_NULL_VAL_INT)) {
        return false;
    }
    evaluate_null(call);
    const char *mark = memchr(call, true, sizeof call);
    server.is_null_offset = mark ? (size_t)(mark - call) : 0;
    return mark != NULL;
}

// Until `served` is set, each stand-in only calls the server's function. A debug build asserts that no write fails without an error.
static void install(void) {
    const struct sequence_hooks hooks = {write_row, lock_table, is_unlogged, sequence_ddl_restore_cache};
    is_installed = !server_is_debug_build() && mariadb_find() && symbol_bind(&server.connection, SYMBOL_THD_GET_THREAD_ID) &&
                   symbol_bind(&server.seqno, SYMBOL_WSREP_THD_TRX_SEQNO) && probe_call() && sequence_table_install(&hooks) &&
                   server_class_replace("Item_func_nextval", SYMBOL_NEXTVAL_VAL_INT, &server.next_value, (void *)next_value) &&
                   server_class_replace("Item_func_setval", SYMBOL_SETVAL_VAL_INT, &server.set_value, (void *)set_value) &&
                   sequence_ddl_install(may_have_cache);
    protection_set(PROTECTION_SEQUENCES, is_installed);
}

void sequences_start(struct provider *p) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    if (server_is_mariadb()) {
        pthread_once(&once, install);
    }
    if (is_installed && !protection_is_off(PROTECTION_SEQUENCES)) {
        served = p;
    }
}

void sequences_stop(const struct provider *p) {
    if (served == p) {
        served = NULL;
    }
}
