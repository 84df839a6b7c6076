// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "ddl_check.h"

#include "base/intended_wait.h"
#include "base/provider.h"
#include "base/symbols.h"
#include "base/uuid.h"
#include "ddl_notes.h"
#include "digest/digest.h"
#include "guard/local_tables.h"
#include "guard/printed_table.h"
#include "guard/routine_grants.h"
#include "guard/server.h"
#include "mariadb/charsets.h"
#include "mariadb/kept_session.h"
#include "mariadb/query_event.h"
#include "mariadb/recovery.h"
#include "order/event.h"
#include "session/identity.h"

#include <stdlib.h>
#include <string.h>

enum { ER_UNKNOWN_ERROR = 1105 };

_Static_assert((int)LOCAL_FIELDS >= (int)READER_FIELDS, "a digest reads more fields than a query within the server gives");

struct check {
    struct provider *provider; // NULL: nothing is to be compared
    struct query_event event;
    struct text converted;
    struct ddl_text ddl;
    struct text before;
    struct ddl_result result;
    struct text outcome;
    struct text of_origin;
    struct event instead;
    struct text events_instead;
    bool has_opened_assignment;
};

static _Thread_local struct check running;

// Some of MariaDB's own tests make the nodes differ on purpose, and go on.
static bool is_off(void) { return getenv("CARILLON_TEST_WITHOUT_GUARD") != NULL; }

// The plugin for MySQL has isolated write sets, too, but they have no statement.
static void open_check(struct provider *p, struct bytes events) {
    running = (struct check){.provider = has_plugin() ? NULL : p, .ddl = {{"", 0, 0, VERSION_OF_MARIADB}, "", "", ""}};
    if (running.provider && !is_off() && query_event_read(events, &running.event)) {
        const struct query *query = &running.event.query;
        const struct statement body = charsets_to_utf8(running.event.body, query->client_charset, &running.converted);
        running.ddl = (struct ddl_text){body, query->database, query->user, query->host};
    }
}

static bool is_local(void *context, const char *database, const char *table) {
    const struct check *check = context;
    return (mariadb_find() && !mariadb.passes(*mariadb.binlog_filter, database)) ||
           local_tables_locality(check->provider, (struct object_name){database, table}) == LOCALITY_NAMED;
}

static void note_assignment(void *check) { ((struct check *)check)->has_opened_assignment = true; }

static struct server_reader reader_of(struct check *check, void *session) {
    const char *version = symbol_address(SYMBOL_SERVER_VERSION);
    uint32_t number = 0;
    for (int part = 0; version && part < 3; part++) {
        char *end = NULL;
        number = number * 100 + (uint32_t)strtoul(version, &end, 10);
        version = *end ? end + 1 : end;
    }
    return (struct server_reader){.select = local_query_select, .session = session, .is_mariadb = true, .version = number,
                                  .is_local = is_local, .has_opened_assignment = note_assignment, .context = check};
}

static void read_before(void *session, void *context) {
    struct check *check = context;
    const struct server_reader reader = reader_of(check, session);
    digest_read_before(&reader, &check->ddl, &check->before);
}

static void read_outcome(void *session, void *context) {
    struct check *check = context;
    const struct server_reader reader = reader_of(check, session);
    digest_add_outcome(&reader, &check->ddl, check->result, &check->outcome);
}

// A table keeps the precision of the session that has opened it, and then goes to a client or an applier.
static bool read_in_session(local_work *work) {
    void *precision = mariadb_find() ? mariadb_variable("div_precision_increment") : NULL;
    uint32_t digits = 0;
    if (precision) {
        memcpy(&digits, mariadb.global_value(precision, NULL, NULL), sizeof digits);
    }
    return kept_session_run(work, &running, digits);
}

// The rows of a large table take long, and another thread reads them.
static struct bytes make_outcome(void) {
    text_clear(&running.outcome);
    intended_wait_begin();
    if (!digest_needs_server(&running.ddl) || !read_in_session(read_outcome)) {
        read_outcome(NULL, &running);
    }
    intended_wait_end();
    // An open table keeps the address of the variable, which goes with the session. The next client would get that table.
    if (running.has_opened_assignment && mariadb_find()) {
        mariadb.close_unused_tables();
    }
    return outcome_bytes(&running.outcome);
}

static void look_before(void) {
    if (digest_needs_before(&running.ddl)) {
        read_in_session(read_before);
    }
}

void ddl_check_begin(struct provider *p, struct bytes events) {
    open_check(p, events);
    look_before();
}

// The statement becomes one that does nothing, and not a write set without effect: the origin has counted a GTID for it.
static bool passes_over(void) {
    const struct bytes of_origin = outcome_bytes(&running.of_origin);
    if (!ddl_outcome_has_failed(of_origin)) {
        return false;
    }
    running.result.error = ER_UNKNOWN_ERROR;
    struct query_changes changes = {0};
    text_format(&changes.text, "DO 0");
    const bool passes = ddl_outcome_has_no_effect(of_origin, make_outcome()) &&
                        query_event_rewrite(&running.event, &changes, &running.events_instead);
    text_free(&changes.text);
    return passes;
}

struct event *ddl_check_begin_applying(struct provider *p, struct event *event) {
    open_check(p, (struct bytes){event->data, event->data_length});
    const wsrep_uuid_t own = session_id(p->session);
    if (running.ddl.statement.length == 0 || uuid_equal(&event->stid.node, &own) ||
        !outcome_of_group(p, event->seqno, &running.of_origin) || !passes_over()) {
        look_before();
        return event;
    }
    running.provider = NULL;
    running.instead = *event;
    running.instead.data = (uint8_t *)running.events_instead.at;
    running.instead.data_length = running.events_instead.length;
    return &running.instead;
}

// After a crash between a statement and the writing of its position, the statement comes again, and may fail by what it has done. The crash
// may also have taken the commits before it, but no earlier DDL.
static bool may_have_run_before(const struct provider *p, int64_t seqno) {
    static _Atomic bool has_ended_any;
    const bool is_first = !atomic_exchange(&has_ended_any, true);
    return seqno == p->start.seqno + 1 || (is_first && recovery_follows_crash());
}

enum settlement ddl_check_end(int64_t seqno, bool is_applier, const wsrep_buf_t *error) {
    struct provider *p = running.provider;
    if (!p) {
        return OUTCOME_NOT_COMPARED;
    }
    struct ddl_result *result = &running.result;
    const bool is_known = ddl_error_of_thread(is_applier, &result->error) || error_given(error);
    result->error = result->error == 0 && error_given(error) ? ER_UNKNOWN_ERROR : result->error;
    const bool is_repeated = may_have_run_before(p, seqno);
    result->ignores_error = !is_known || (is_applier && (is_repeated || (is_off() && !error_given(error))));
    result->before = &running.before;
    if (is_applier) {
        routine_grants_give(p); // on the origin they are a part of the statement
    }
    const struct own_outcome own = {seqno, result->error != 0, make_outcome(), outcome_bytes(&running.of_origin)};
    return own.bytes.length > 0 ? outcome_settle(p, &own) : OUTCOME_NOT_COMPARED;
}

// The server prints the definition in UTF-8, whatever character set its event names.
void ddl_check_add_created_table(struct provider *p, struct bytes events, bool is_readable, struct text *outcome) {
    running = (struct check){.provider = p};
    if (!is_off() && printed_table_read(events, &running.event)) {
        running.ddl = (struct ddl_text){running.event.body, running.event.query.database, "", ""};
        if (is_readable) {
            make_outcome();
        } else {
            read_outcome(NULL, &running);
        }
        *outcome = running.outcome;
    }
    running = (struct check){0};
}

void ddl_check_forget(void) {
    text_free(&running.converted);
    text_free(&running.before);
    text_free(&running.outcome);
    text_free(&running.of_origin);
    text_free(&running.events_instead);
    running = (struct check){0};
}
