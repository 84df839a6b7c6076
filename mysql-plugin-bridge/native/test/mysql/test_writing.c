// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// From a transaction's caches to its write set: what conflicts with what, and what is refused.
#include "samples.h"

#include "base/frames.h"
#include "mysql/apply/annotation.h"
#include "mysql/commit/catalog.h"
#include "mysql/commit/changes.h"
#include "mysql/server/errand.h"
#include "sql/statement.h"

#include <fnmatch.h>

struct collected {
    struct write_set ws;
    struct changes changes;
};

static THD client;

// Of `client`. To be freed with ws_free.
static void collect(struct collected *c) {
    static const struct spill_place heap;
    *c = (struct collected){.changes = {.keys.ws = &c->ws, .spills = &heap}};
    changes_collect(&c->changes, &client.observed);
    changes_free(&c->changes);
    free(client.transaction.piece);
    free(client.statement.piece);
    client.transaction.piece = client.statement.piece = NULL;
}

static void collect_change(struct collected *c, const char *change) {
    struct text events = {0};
    add_change(&events, change);
    client_begin(&client, bytes_of(&events));
    collect(c);
    text_free(&events);
    CHECK(!c->changes.error);
}

// The table in docs/internals/certification.md, for a write set that has not seen the earlier one.
static bool fails(const struct write_set *earlier, const struct write_set *later) {
    static const uint32_t least_to_fail[] = {[WSREP_KEY_SHARED] = UINT32_MAX, [WSREP_KEY_REFERENCE] = WSREP_KEY_EXCLUSIVE,
                                             [WSREP_KEY_UPDATE] = WSREP_KEY_UPDATE, [WSREP_KEY_EXCLUSIVE] = WSREP_KEY_SHARED};
    bool found = false;
    for (const uint8_t *a = earlier->keys.at; a < earlier->keys.at + earlier->keys.length; a += WS_KEY_LENGTH) {
        for (const uint8_t *b = later->keys.at; b < later->keys.at + later->keys.length; b += WS_KEY_LENGTH) {
            found |= get_u64(a) == get_u64(b) && (b[WS_KEY_META_OFFSET] & 3u) >= least_to_fail[a[WS_KEY_META_OFFSET] & 3];
        }
    }
    return found;
}

// In both orders.
static bool conflict(const char *one, const char *other) {
    struct collected a;
    struct collected b;
    collect_change(&a, one);
    collect_change(&b, other);
    const bool found = fails(&a.ws, &b.ws);
    const bool is_mutual = found == fails(&b.ws, &a.ws);
    ws_free(&a.ws);
    ws_free(&b.ws);
    if (!is_mutual) {
        fprintf(stderr, "%s and %s conflict in one order only\n", one, other);
    }
    CHECK(is_mutual);
    return found;
}

static bool is_serial(const char *change) {
    struct collected c;
    collect_change(&c, change);
    ws_free(&c.ws);
    return c.changes.keys.is_serial;
}

static int strongest_key(const char *change) {
    struct collected c;
    collect_change(&c, change);
    int strongest = WSREP_KEY_SHARED;
    for (size_t at = WS_KEY_META_OFFSET; at < c.ws.keys.length; at += WS_KEY_LENGTH) {
        strongest = (c.ws.keys.at[at] & 3) > strongest ? c.ws.keys.at[at] & 3 : strongest;
    }
    ws_free(&c.ws);
    return strongest;
}

static void unique_keys(void) {
    CHECK(strongest_key("=t 1|a>1|b") == WSREP_KEY_UPDATE && strongest_key("=t 1|a>2|a") == WSREP_KEY_EXCLUSIVE);
    CHECK(conflict("+t 1|a", "+t 1|b") && conflict("=t 1|a>1|b", "=t 1|a>1|c") && conflict("=t 1|a>1|b", "-t 1|a"));
    CHECK(conflict("=t 1|a>2|a", "+t 2|b") && conflict("=t 1|a>2|a", "-t 1|a"));
    CHECK(!conflict("+t 1|a", "+t 2|a") && !conflict("+t 1|a", "+prefixed 1|a") && !is_serial("=t 1|a>2|a"));
    CHECK(conflict("+named 1|Abc|x", "+named 2|aBC|y") && conflict("+named 1|a|x", "+named 2|b|X  "));
    CHECK(conflict("=named 1|a|x>1|b|x", "+named 2|B|y") && !conflict("+named 1|a|x", "+named 2|b|y"));
    CHECK(!conflict("+named 1|NULL|NULL", "+named 2|NULL|NULL"));
    CHECK(conflict("+pair 1|5|6", "+pair 2|5|6") && !conflict("+pair 1|5|6", "+pair 2|6|5"));
    CHECK(!conflict("+pair 1|5|NULL", "+pair 2|5|NULL"));
    CHECK(conflict("+prefixed 1|abc", "+prefixed 2|ABd") && !conflict("+prefixed 1|abc", "+prefixed 2|acc"));
    CHECK(conflict("+prefixed 1|\303\251ax", "+prefixed 2|\303\251ay") && !conflict("+prefixed 1|\303\251a", "+prefixed 2|\303\251b"));
    CHECK(conflict("+real 0.0", "+real -0.0") && !conflict("+real 2.0", "+real -2.0"));
}

static void tables_without_identity(void) {
    CHECK(!conflict("+heap 1|1", "+heap 1|1") && conflict("-heap 1|1", "+heap 2|2") && conflict("=heap 1|1>1|2", "=heap 3|3>3|4"));
    CHECK(conflict("-nullable 1|NULL", "-nullable 1|NULL") && conflict("+nullable 1|5", "+nullable 2|5"));
    CHECK(conflict("+functional 1|1", "+functional 2|2") && !conflict("-heap 1|1", "+t 1|a"));
}

static void foreign_keys(void) {
    CHECK(conflict("+child 1|5", "-parent 5|0") && conflict("+child 1|5", "=parent 5|0>6|0") && conflict("=child 1|4>1|5", "-parent 5|0"));
    CHECK(!conflict("+child 1|5", "+child 2|5") && !conflict("+child 1|5", "=parent 5|0>5|1") && !conflict("+child 1|5", "-parent 6|0"));
    CHECK(!conflict("+child 1|NULL", "+child 2|NULL") && !conflict("+child 1|NULL", "-parent 0|0") && !is_serial("-parent 5|0"));
    CHECK(conflict("+coded 1|ab__", "-code ab") && !conflict("+coded 1|abc_", "-code ab")); // events leave out the padding of BINARY
    // The owner's items go with it, and no event says which.
    CHECK(conflict("-owner 5|0", "=item 1|5>2|5") && conflict("-owner 5|0", "+detail 1|1") && conflict("=owner 5|0>6|0", "+detail 1|1"));
    CHECK(is_serial("-owner 5|0") && is_serial("=owner 5|0>6|0") && !is_serial("=owner 5|0>5|1") && !is_serial("+owner 5|0"));
    CHECK(!conflict("=owner 5|0>5|1", "+detail 1|1") && !conflict("+owner 5|0", "+detail 1|1"));
}

static void definitions(void) {
    CHECK(conflict("ALTER TABLE t FORCE", "+t 1|a") && conflict("DROP DATABASE d", "+heap 1|1") && !conflict("TRUNCATE t", "+heap 1|1"));
    CHECK(conflict("TRUNCATE parent", "+child 1|5") && conflict("ALTER TABLE item FORCE", "-owner 5|0"));
    CHECK(conflict("CREATE USER u", "DROP TABLE t") && !conflict("CREATE USER u", "+t 1|a") && is_serial("CREATE USER u"));
    CHECK(ran(NULL) && is_serial("CREATE USER u") && ran("")); // an errand could wait for a lock that the statement holds
    CHECK(conflict("CREATE TRIGGER x AFTER INSERT ON t", "+t 1|a") && !conflict("CREATE TRIGGER x AFTER INSERT ON t", "+heap 1|1"));
    CHECK(conflict("DROP TRIGGER x", "+heap 1|1")); // the dictionary does not say whose it is
    script_rows("*information_schema.triggers*'d'*'x'", "d|t");
    CHECK(conflict("DROP TRIGGER x", "+t 1|a") && !conflict("DROP TRIGGER x", "+heap 1|1"));
    CHECK(conflict("ALTER DATABASE READ ONLY 1", "+t 1|a") && !conflict("ALTER DATABASE o READ ONLY 1", "+t 1|a"));
    CHECK(conflict("CREATE VIEW v", "+t 1|a") && conflict("CREATE PROCEDURE p", "+t 1|a") && !conflict("CREATE EVENT e", "+t 1|a"));
    script_rows("*information_schema.schemata", "mysql;d");
    CHECK(conflict("CREATE SPATIAL REFERENCE SYSTEM 1", "+t 1|a"));
}

// Of `client`: its annotations and the tables of its rows events, in words. NULL: it is refused.
static bool data_is(const char *wanted) {
    struct collected c;
    collect(&c);
    struct text words = {0};
    struct text fields = {0};
    text_add(&words, "", 0);
    struct bytes rest = {c.ws.data.at, c.ws.data.length};
    for (struct bytes event; binlog_next(&rest, &event);) {
        const bool is_annotation = annotation_read(event, &fields);
        for (const char *name = NULL, *value = NULL; is_annotation && names_next(&fields, &name, &value);) {
            text_format(&words, "%s=%s ", name, value);
        }
        text_format(&words, "%s", !binlog_is_rows(event) ? "" : event.at[ROWS_FLAGS_OFFSET] & ROWS_END_STATEMENT ? "rows. " : "rows ");
    }
    const bool is = wanted ? !c.changes.error && fnmatch(wanted, words.at, 0) == 0 : client.error == ER_NOT_SUPPORTED_YET;
    if (!is) {
        fprintf(stderr, "The write set has: %s%s\n", words.at, c.changes.reason);
    }
    evaluation_transaction_ends(&client);
    text_free(&words);
    text_free(&fields);
    ws_free(&c.ws);
    return is;
}

static void begin_statement(const struct text *events, bool is_system_zone, bool is_outermost) {
    client.transaction.rest = bytes_of(events);
    client.variables[VARIABLE_TIME_ZONE] = time_zone(is_system_zone);
    evaluation_statement_begins(&client, STATEMENT_ROWS, is_outermost);
    evaluation_statement_writes(&client);
}

static void write_in_zone(struct text *events, bool is_system_zone, const char *change) {
    begin_statement(events, is_system_zone, true);
    add_change(events, change);
    client.transaction.rest = bytes_of(events);
    evaluation_statement_ends(&client, STATEMENT_ROWS);
}

static void sessions_of_rows(void) {
    struct text events = {0};
    client_begin(&client, (struct bytes){0});
    server_learn_cache(&client, &client.observed);
    write_in_zone(&events, false, "+t 1|a");
    CHECK(data_is("rows. ")); // it has no expressions
    text_clear(&events);
    write_in_zone(&events, false, "+computed 1|a");
    write_in_zone(&events, false, "+computed 2|a");
    write_in_zone(&events, true, "+t 1|a");
    write_in_zone(&events, true, "+functional 1|1");
    CHECK(data_is("time_zone=+13:00 sql_mode=0 lc_time_names=0 div_precision_increment=4 * rows. rows. time_zone=SYSTEM * rows. rows. "));

    text_clear(&events);
    write_in_zone(&events, true, "+computed 1|a");
    const size_t savepoint = events.length;
    write_in_zone(&events, true, "+computed 2|a");
    write_in_zone(&events, false, "+computed 3|a");
    events.length = savepoint;
    write_in_zone(&events, false, "+computed 4|a");
    CHECK(data_is("time_zone=SYSTEM *=0 any_time_zone=ON rows. time_zone=+13:00 *=0 any_time_zone=ON rows. "));

    text_clear(&events);
    begin_statement(&events, true, true);
    begin_statement(&events, false, false); // a trigger
    add_change(&events, "+computed 1|a");
    client.transaction.rest = bytes_of(&events);
    CHECK(data_is("time_zone=SYSTEM * any_time_zone=ON rows. "));
    text_clear(&events);
    begin_statement(&events, true, true);
    begin_statement(&events, false, false);
    add_change(&events, "+dated 1|a");
    client.transaction.rest = bytes_of(&events);
    CHECK(data_is(NULL));
    text_free(&events);
    CHECK(conflict("+virtual 1|a", "+virtual 2|b") && !conflict("+computed 1|a", "+computed 2|b"));
}

static void rows_that_appliers_would_miss(void) {
    struct text events = {0};
    add_map(&events, "owner");
    add_map(&events, "item");
    add_rows(&events, "owner", BINLOG_DELETE, "5|0", NULL, false);
    add_rows(&events, "item", BINLOG_DELETE, "1|5", NULL, true);
    add_change(&events, "-item 2|6");
    client_begin(&client, bytes_of(&events));
    CHECK(data_is("rows rbr_exec_mode=IDEMPOTENT rows. rbr_exec_mode=STRICT rows. cascade_database=d cascade_table=item "));
    text_free(&events);
}

// Whether the only event of rows is applied without checks of foreign keys, if the server gave it these flags.
static bool is_unchecked(const char *change, uint8_t flags) {
    struct text events = {0};
    add_change(&events, change);
    struct bytes event;
    for (struct bytes rest = bytes_of(&events); binlog_next(&rest, &event) && !binlog_is_rows(event);) {
    }
    ((uint8_t *)events.at)[event.at - (const uint8_t *)events.at + ROWS_FLAGS_OFFSET] |= flags;
    client_begin(&client, bytes_of(&events));
    struct collected c;
    collect(&c);
    for (struct bytes rest = {c.ws.data.at, c.ws.data.length}; binlog_next(&rest, &event) && !binlog_is_rows(event);) {
    }
    const bool is = event.at[ROWS_FLAGS_OFFSET] & ROWS_NO_FOREIGN_KEY_CHECKS;
    ws_free(&c.ws);
    text_free(&events);
    return is;
}

static void logged_cascades(void) {
    const uint8_t logged = ROWS_CASCADES_ARE_LOGGED;
    CHECK(is_unchecked("-owner 5|0", logged) && is_unchecked("=owner 5|0>6|0", logged) && is_unchecked("=child 1|5>2|5", logged));
    CHECK(!is_unchecked("+child 1|5", logged) && !is_unchecked("=child 1|4>1|5", logged)); // the applier must lock the parent
    CHECK(!is_unchecked("-owner 5|0", 0) && !is_unchecked("-t 1|a", logged));
}

static void creators_of_routines(void) {
    struct text events = {0};
    add_change(&events, "CREATE PROCEDURE p");
    script_rows("SELECT @@automatic_sp_privileges*", "1");
    client_begin(&client, bytes_of(&events));
    CHECK(data_is("server_version=80033 "));
    client_begin(&client, bytes_of(&events));
    client.lacks_routine_access = true;
    CHECK(data_is("routine_type=PROCEDURE routine_database=d routine=p creator=o'hara creator_host=% server_version=80033 "));
    text_free(&events);
}

static void pieces_that_end_anywhere(void) {
    const struct bytes events = sample(SAMPLE_TRANSACTION);
    struct text rows = {0}; // all but BEGIN, SAVEPOINT and the Xid
    struct bytes rest = events;
    for (struct bytes event; binlog_next(&rest, &event);) {
        text_add(&rows, event.at, binlog_type(event) == BINLOG_QUERY || binlog_type(event) == BINLOG_XID ? 0 : event.length);
    }
    struct collected second_row;
    collect_change(&second_row, "+t 2|x");
    for (size_t length = 1; length <= events.length; length++) {
        struct collected c;
        client_begin(&client, events);
        client.transaction.piece_length = length;
        collect(&c);
        CHECK(!c.changes.error && !c.changes.is_definition && fails(&c.ws, &second_row.ws));
        CHECK(rows.at && c.ws.data.length == rows.length && memcmp(c.ws.data.at, rows.at, rows.length) == 0);
        ws_free(&c.ws);
    }
    ws_free(&second_row.ws);
    text_free(&rows);
}

// Of `client`: the length of its data; -1 where it is refused with `error`, and the reason has those words.
static long outcome(unsigned error, const char *words) {
    struct collected c;
    collect(&c);
    const long length = (long)c.ws.data.length;
    ws_free(&c.ws);
    CHECK(c.changes.error == error && strstr(c.changes.reason, words));
    return error ? -1 : length;
}

static void refusals(void) {
    static const struct {
        const char *change;
        enum binlog_type last; // 0: no more event
        const char *words;
    } cases[] = {{"INSERT INTO t VALUES (1)", 0, "binlog_format"}, {"XA START X'78',X'',1", 0, ""}, {"+t 1|a", BINLOG_XA_PREPARE, "XA"},
                 {"ROLLBACK TO `s`", 0, "SAVEPOINT"}, {"BEGIN", BINLOG_COMPRESSED, "binlog_transaction_compression"},
                 {"+t 1|a", BINLOG_PARTIAL_UPDATE, "binlog_row_value_options"}, {"=t 1|->-|b", 0, "binlog_row_image"},
                 {"-child 1|-", 0, "binlog_row_image"}};
    struct text events = {0};
    for (size_t i = 0; i < COUNT(cases); i++, text_clear(&events)) {
        add_change(&events, cases[i].change);
        if (cases[i].last) {
            binlog_add_header(&events, cases[i].last, 0);
        }
        client_begin(&client, bytes_of(&events));
        CHECK(outcome(ER_NOT_SUPPORTED_YET, cases[i].words) < 0);
    }
    add_change(&events, "+t 1|a");
    client_begin(&client, bytes_of(&events));
    client.gtid.kind = 1;
    CHECK(outcome(ER_NOT_SUPPORTED_YET, "gtid_next") < 0);
    client_begin(&client, (struct bytes){0});
    client.statement.rest = bytes_of(&events);
    CHECK(outcome(ER_NOT_SUPPORTED_YET, "InnoDB only") < 0);
    client_begin(&client, (struct bytes){(const uint8_t *)events.at, events.length - 1});
    CHECK(outcome(ER_ERROR_DURING_COMMIT, "cache") < 0);
    client_begin(&client, event_at(bytes_of(&events), 1));
    CHECK(outcome(ER_ERROR_DURING_COMMIT, "cannot read an event") < 0);
    client_begin(&client, sample(SAMPLE_TYPES));
    CHECK(outcome(ER_ERROR_DURING_COMMIT, "d.types: its rows have other columns") < 0);
    catalog_forget();
    script_error("*information_schema.statistics*", ER_UNKNOWN_ERROR);
    client_begin(&client, bytes_of(&events));
    CHECK(outcome(ER_ERROR_DURING_COMMIT, "d.t: as the script says") < 0);
    script_error("*information_schema.columns*", ER_SESSION_WAS_KILLED); // the next session is asked
    client_begin(&client, bytes_of(&events));
    CHECK(outcome(0, "") == (long)events.length);
    text_clear(&events);
    add_change(&events, "CREATE NOVELTY n");
    client_begin(&client, bytes_of(&events));
    CHECK(outcome(ER_NOT_SUPPORTED_YET, "does not know the statement 'of_a_later_server'") < 0);
    text_free(&events);
}

// The fake server fails where an empty cache is begun.
static void statements_without_rows(void) {
    client_begin(&client, (struct bytes){0});
    CHECK(outcome(0, "") == 0);
    const char *const statements[] = {"DROP TABLE IF EXISTS gone", "ANALYZE TABLE t"};
    for (size_t is_sent = 0; is_sent < COUNT(statements); is_sent++) {
        struct text events = {0};
        add_change(&events, statements[is_sent]);
        client_begin(&client, (struct bytes){0});
        client.statement.rest = bytes_of(&events);
        CHECK(outcome(0, "") == (is_sent ? (long)events.length : 0));
        text_free(&events);
    }
    const struct bytes events = sample(SAMPLE_CREATE_SELECT);
    client_begin(&client, events);
    ran(NULL);
    const long annotation = EVENT_HEADER + sizeof "\0session" + sizeof "server_version" + sizeof "80033";
    CHECK(outcome(0, "") == annotation + (event_at(events, 4).at - event_at(events, 1).at));
    // The dictionary lacks the table.
    CHECK(ran("SELECT variable_name, variable_value FROM performance_schema.variables_by_thread *); "
              "SELECT FIELD(@@innodb_default_row*; SELECT @@innodb_ft_server_stopword_table; "));
}

static void descriptions_are_kept(void) {
    catalog_forget();
    CHECK(!is_serial("+t 1|a") && ran("*information_schema*") && !is_serial("+t 2|a") && ran(""));
    struct collected c;
    client_begin(&client, sample(SAMPLE_TRANSACTION)); // the same table under another number
    collect(&c);
    ws_free(&c.ws);
    CHECK(!c.changes.error && ran("*information_schema*"));
}

int main(void) {
    fake_server_start();
    schema_script();
    CHECK(errands_start());
    unique_keys();
    tables_without_identity();
    foreign_keys();
    definitions();
    sessions_of_rows();
    rows_that_appliers_would_miss();
    logged_cascades();
    creators_of_routines();
    pieces_that_end_anywhere();
    refusals();
    statements_without_rows();
    descriptions_are_kept();
    errands_stop();
    catalog_forget();
    puts("writing: ok");
    return 0;
}
