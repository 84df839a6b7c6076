// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "changes.h"

#include "base/scheduler_role.h"
#include "base/suspects.h"
#include "catalog.h"
#include "ddl_session.h"
#include "failed_statements.h"
#include "mysql/admission/leased_names.h"
#include "mysql/admission/long_keys.h"
#include "mysql/admission/other_engines.h"
#include "mysql/admission/table_hazards.h"
#include "mysql/admission/turns.h"
#include "mysql/admission/upgrade.h"
#include "mysql/apply/annotation.h"
#include "mysql/apply/cascade_locks.h"
#include "mysql/apply/statement_text.h"
#include "mysql/node/common_settings.h"
#include "mysql/node/node.h"
#include "mysql/node/position.h"
#include "mysql/replica/role.h"
#include "mysql/replica/source_gtid.h"
#include "mysql/server/errand.h"
#include "mysql/server/settings.h"
#include "mysql/statements/names.h"
#include "rewriting.h"
#include "sql/table_ddl.h"
#include "write_set/mixed.h"

#include <stdio.h>
#include <string.h>

#define NO_ROOM "Memory or disk space ran out for the transaction's write set"

static void __attribute__((format(printf, 3, 4))) refuse(struct changes *changes, enum server_error error, const char *format, ...) {
    if (!changes->error) {
        changes->error = error;
        va_list arguments;
        va_start(arguments, format);
        vsnprintf(changes->reason, sizeof changes->reason, format, arguments);
        va_end(arguments);
    }
}

static size_t table_count(const struct changes *changes) { return changes->tables.length / sizeof(struct table *); }

static struct table *table_at(const struct changes *changes, size_t i) { return ((struct table **)changes->tables.at)[i]; }

static const struct table *find_table(const struct changes *changes, uint64_t id) {
    for (size_t i = table_count(changes); i > 0; i--) {
        if (table_at(changes, i - 1)->id == id) {
            return table_at(changes, i - 1);
        }
    }
    return NULL;
}

static void refuse_gtid(struct changes *changes) {
    refuse(changes, ER_NOT_SUPPORTED_YET, "The cluster gives each transaction of a client its GTID: SET gtid_next = AUTOMATIC. Only an "
           "empty transaction may have the GTID of another server");
}

static void add_data(struct changes *changes, struct bytes event) {
    if (changes->must_be_empty) {
        refuse_gtid(changes);
    }
    changes->keys.failed |= !ws_append_data(changes->keys.ws, changes->spills, event.at, event.length);
}

static bool add_table(struct changes *changes, struct bytes event) {
    struct table_map map;
    if (!binlog_read_table_map(event, &map)) {
        return false;
    }
    if (find_table(changes, map.id)) {
        return true;
    }
    char reason[MIXED_REASON_BYTES];
    if (changes->keys.is_mixed && !mixed_may_write(node_provider(), &map, errand_ask, reason)) {
        refuse(changes, ER_NOT_SUPPORTED_YET, "%s", reason);
        return true;
    }
    if (!upgrade_allows_rows(map.database, map.name)) {
        changes->error = ER_NOT_SUPPORTED_YET;
        return true;
    }
    struct table *table = catalog_take(&map, reason, sizeof reason);
    if (!table) {
        refuse(changes, ER_ERROR_DURING_COMMIT, "Cannot find the keys of %.64s.%.64s: %.200s", map.database, map.name, reason);
        return true;
    }
    text_add(&changes->tables, &table, sizeof table);
    if (changes->tables.failed) {
        changes->keys.failed = true;
        catalog_give_back(table);
    } else {
        keys_add_table(&changes->keys, table);
        changes->guidance.has_expressions |= table->has_expressions;
        changes->guidance.needs_time_zone |= table->needs_time_zone;
    }
    return true;
}

static struct bytes bytes_of_text(const struct text *text) { return (struct bytes){(const uint8_t *)text->at, text->length}; }

static bool add_rows(struct changes *changes, struct bytes event) {
    struct rows rows;
    const struct table *table = binlog_read_rows(event, &rows) ? find_table(changes, rows.table_id) : NULL;
    if (!table || !keys_add_rows(&changes->keys, table, event)) {
        return false;
    }
    const struct text *guided = &changes->guidance.events;
    if (!guidance_add_rows(&changes->guidance, table, event, changes->keys.latest, changes->position)) {
        changes->error = ER_NOT_SUPPORTED_YET;
    }
    changes->keys.failed |= guided->failed;
    add_data(changes, guided->length > 0 ? bytes_of_text(guided) : event);
    return true;
}

// The event names the time zone only if the statement has used it, as for the default of a TIMESTAMP, or to convert a column.
static bool allows_time_zone(enum statement_kind kind, const struct statement *statement, const struct query *query) {
    const bool has_times = kind == STATEMENT_TABLE || (kind == STATEMENT_EVENT && statement_has(statement, "AT STARTS ENDS "));
    return !has_times || strcmp(query->time_zone, "SYSTEM") != 0 ||
           common_settings_allow(1U << COMMON_SYSTEM_TIME_ZONE, "a time in this statement");
}

// The scrub compares what the statement names, once all nodes have run it.
static void suspect(const struct text *names) {
    for (const char *database = NULL, *table = NULL; names_next(names, &database, &table);) {
        suspects_add(SUSPICION_DDL, database, table);
    }
    if (names->length == 0) {
        suspects_add(SUSPICION_DDL, "mysql", "");
    }
}

// Only the corrected event of a view or stored program has its names in the client's character set.
static struct statement statement_of(const struct text *corrected, struct statement otherwise, struct text *converted) {
    struct query query;
    return corrected->length > 0 && !corrected->failed && binlog_read_query(bytes_of_text(corrected), &query)
               ? names_readable(query.text, server.charset(query.client_charset, 0), query.sql_mode, converted)
               : otherwise;
}

static void add_ddl(struct changes *changes, enum statement_kind kind, const struct statement *statement, const struct query *query,
                    struct bytes event) {
    const char *database = query->database;
    if (changes->keys.is_mixed) {
        refuse(changes, ER_NOT_SUPPORTED_YET, MIXED_NO_DEFINITIONS);
        return;
    }
    if (scheduler_run_is_refused) {
        refuse(changes, ER_ERROR_DURING_COMMIT, SCHEDULER_REFUSAL);
        return;
    }
    if (kind == STATEMENT_TABLE && table_ddl_read(statement).opens_transaction && !table_ddl_has_visible_column(statement)) {
        refuse(changes, ER_NOT_SUPPORTED_YET, "The other nodes could not create a table whose columns are all INVISIBLE. Make one visible");
        return;
    }
    if ((kind == STATEMENT_TABLE && !(long_keys_allow(server.current_thread()) && table_hazards_allow_defaults(statement))) ||
        !upgrade_allows_ddl(statement, database) || !allows_time_zone(kind, statement, query)) {
        changes->error = ER_NOT_SUPPORTED_YET;
        return;
    }
    struct text names = {0};
    struct text fields = {0};
    struct text annotation = {0};
    struct text corrected = {0};
    struct text converted = {0};
    rewriting_correct(server.current_thread(), kind, event, &fields, &corrected);
    const struct statement named = kind_has_body(kind) ? statement_of(&corrected, *statement, &converted) : *statement;
    names_of_ddl(kind, &named, database, &names);
    ddl_session_annotate(server.current_thread(), changes->thread_id, kind, &named, query, &fields);
    upgrade_add_version(&fields);
    if (fields.length > 0) {
        annotation_add_event(&fields, &annotation);
    }
    if (names.failed || converted.failed || fields.failed || annotation.failed) {
        refuse(changes, ER_ERROR_DURING_COMMIT, "Cannot find what the statement touches: the server shuts down, or memory ran out");
    } else if (!leased_names_allow(statement, &names)) { // the lease may have begun while the statement ran
        changes->error = ER_ERROR_DURING_COMMIT;
    } else {
        keys_add_definition(&changes->keys, &names);
        suspect(&names);
        changes->is_definition = true;
        if (annotation.length > 0) {
            add_data(changes, bytes_of_text(&annotation));
        }
        add_data(changes, corrected.length > 0 ? bytes_of_text(&corrected) : event);
    }
    text_free(&converted);
    text_free(&corrected);
    text_free(&names);
    text_free(&fields);
    text_free(&annotation);
}

// It has happened, so it goes also where the server cannot tell the variables any more.
static void add_maintenance(struct changes *changes, const struct statement *statement, struct bytes event) {
    struct text fields = {0};
    struct text annotation = {0};
    const bool is_ddl = !statement_is_maintenance(statement);
    if (is_ddl) { // on a table of another engine
        annotation_add(&fields, OTHER_ENGINES_FIELD, "ON");
        (void)ddl_session_add_variables(changes->thread_id, &fields);
    }
    if (is_ddl || (statement_begins_with(statement, "OPTIMIZE ") && ddl_session_add_variables(changes->thread_id, &fields) &&
                   ddl_session_add_table_globals(server.current_thread(), &fields))) {
        annotation_add_event(&fields, &annotation);
    }
    if (annotation.length > 0 && !annotation.failed) {
        add_data(changes, bytes_of_text(&annotation));
    }
    changes->keys.is_serial = true;
    add_data(changes, event);
    text_free(&fields);
    text_free(&annotation);
}

static void add_statement_text(struct changes *changes, struct bytes event) {
    struct text annotation = {0};
    statement_text_pack(event, &annotation);
    changes->keys.failed |= annotation.failed;
    add_data(changes, bytes_of_text(&annotation));
    text_free(&annotation);
}

// The session's command is that of the event only for DDL and maintenance: the commit of other events may be the implicit one of a later
// statement.
//
// DDL that is not transactional has happened, and cannot be refused. It must have changed nothing that the nodes share, as DROP ... IF
// EXISTS of what does not exist; ddl_outcome.c checks that. It takes a seqno all the same, or it would get a GTID of this server alone.
static void add_statement(struct changes *changes, const struct statement *statement, const struct query *query, struct bytes event,
                          bool is_transactional, bool is_definition) {
    if (statement_begins_with(statement, "BEGIN COMMIT SAVEPOINT ")) {
        return;
    }
    const int command = server.command_of(server.current_thread());
    const enum statement_kind kind = kind_of_command(command);
    // The server marks most DDL as such. The exception that matters is CREATE TABLE ... SELECT, whose rows follow.
    const bool reads_as_ddl = statement_begins_with(statement, "CREATE ALTER DROP RENAME TRUNCATE GRANT REVOKE ") &&
                              !statement_is_about(statement, "TEMPORARY ");
    changes->is_maintenance = statement_is_maintenance(statement) ||
                              (!is_transactional && reads_as_ddl && *session_value(server.current_thread(), SESSION_DEFINES_OTHER_ENGINE));
    if (is_transactional && name_of_unknown_command(command)) {
        refuse(changes, ER_NOT_SUPPORTED_YET, UNKNOWN_COMMAND_REFUSAL, name_of_unknown_command(command));
    } else if (is_transactional ? is_definition || reads_as_ddl : kind == STATEMENT_UNKNOWN) {
        add_ddl(changes, kind, statement, query, event);
    } else if (changes->is_maintenance) {
        if (!changes->keys.is_mixed) { // else it stays on this server
            add_maintenance(changes, statement, event);
        }
    } else if (is_transactional && statement_begins_with(statement, "ROLLBACK ")) {
        refuse(changes, ER_NOT_SUPPORTED_YET, "Carillon does not replicate ROLLBACK TO SAVEPOINT behind a write to a table that is not "
               "InnoDB's: make temporary tables with ENGINE=InnoDB");
    } else if (is_transactional) {
        refuse(changes, ER_NOT_SUPPORTED_YET, "Carillon does not replicate statements: SET binlog_format = ROW");
    } else {
        changes->has_unsent_statement = true;
    }
}

static bool add_query(struct changes *changes, struct bytes event, bool is_transactional, bool is_definition) {
    struct query query;
    if (!binlog_read_query(event, &query)) {
        return false;
    }
    struct text converted = {0};
    const struct statement statement = names_readable(query.text, server.charset(query.client_charset, 0), query.sql_mode, &converted);
    add_statement(changes, &statement, &query, event, is_transactional, is_definition);
    changes->keys.failed |= converted.failed;
    text_free(&converted);
    return true;
}

static void add_event(struct changes *changes, struct bytes event, bool is_transactional, bool is_definition) {
    const enum binlog_type type = binlog_type(event);
    bool is_readable = true;
    if (type == BINLOG_QUERY) {
        is_readable = add_query(changes, event, is_transactional, is_definition);
    } else if (type == BINLOG_TABLE_MAP || binlog_is_rows(event)) {
        if (!is_transactional) {
            struct table_map map;
            if (type == BINLOG_TABLE_MAP && !(binlog_read_table_map(event, &map) && other_engines_is_local(map.database, map.name))) {
                refuse(changes, ER_NOT_SUPPORTED_YET, "Carillon replicates InnoDB only, and the statement has written to another engine");
            }
        } else if (changes->is_definition) { // they are of the new table, which nobody else sees yet
            add_data(changes, event);
        } else if (type == BINLOG_TABLE_MAP) {
            is_readable = add_table(changes, event);
            add_data(changes, event);
        } else {
            is_readable = add_rows(changes, event);
        }
    } else if (type == BINLOG_ROWS_QUERY && is_transactional && !changes->keys.is_mixed) {
        add_statement_text(changes, event);
    } else if (type == BINLOG_PARTIAL_UPDATE) {
        refuse(changes, ER_NOT_SUPPORTED_YET, "Carillon does not replicate parts of JSON values: SET binlog_row_value_options = ''");
    } else if (type == BINLOG_COMPRESSED) {
        refuse(changes, ER_NOT_SUPPORTED_YET, "Carillon does not read compressed events: SET binlog_transaction_compression = OFF");
    } else if (type != BINLOG_XID && type != BINLOG_ROWS_QUERY && type != BINLOG_VIEW_CHANGE) {
        refuse(changes, ER_NOT_SUPPORTED_YET, "Carillon does not replicate events of type %d, as XA and binlog_format=STATEMENT write "
               "them", (int)type);
    }
    if (!is_readable) {
        refuse(changes, ER_ERROR_DURING_COMMIT, "Carillon cannot read an event of type %d that this server has written", (int)type);
    }
}

// The cache gives its bytes in pieces that end anywhere.
static void read_cache(struct changes *changes, char *cache, bool is_transactional, bool is_definition) {
    void *storage = cache + CACHE_STORAGE_OFFSET;
    if (server.cache_length(storage) == 0) {
        return; // to begin with an empty one would leave it closed for writing, and the session's later commits would be lost
    }
    changes->position = 0;
    struct text begun = {0};
    unsigned char *at = NULL;
    unsigned long long length = 0;
    bool failed = server.cache_begin(storage, &at, &length);
    while (!failed && length > 0 && !changes->error && !changes->keys.failed && !begun.failed) {
        const bool continues = begun.length > 0;
        if (continues) {
            text_add(&begun, at, length);
        }
        struct bytes rest = continues ? (struct bytes){(const uint8_t *)begun.at, begun.length} : (struct bytes){at, length};
        for (struct bytes event; !changes->error && !changes->keys.failed && binlog_next(&rest, &event);) {
            if (!is_transactional || !failed_statements_include(server.current_thread(), changes->position)) {
                add_event(changes, event, is_transactional, is_definition);
            }
            changes->position += event.length;
        }
        if (!continues && rest.length > 0) {
            text_add(&begun, rest.at, rest.length);
        } else if (continues && rest.length < begun.length) {
            memmove(begun.at, rest.at, rest.length);
            begun.length = rest.length;
        }
        failed = server.cache_next(storage, &at, &length);
    }
    if (changes->keys.failed || begun.failed) {
        refuse(changes, ER_ERROR_DURING_COMMIT, NO_ROOM);
    } else if (failed || begun.length > 0) {
        refuse(changes, ER_ERROR_DURING_COMMIT, "Carillon cannot read the transaction from the binary log's cache");
    }
    text_free(&begun);
}

// A client may commit an empty transaction with a source's GTID, which makes the channel skip that transaction.
static void add_source_gtid(struct changes *changes, THD *thread) {
    enum { FIRST_WITH_TAGS = 80300 };
    const bool is_replica = server.is_replica_thread(thread);
    char gtid[GTID_BYTES];
    if (!source_gtid_of_session(thread, gtid) || (!is_replica && position_is_of_history(gtid))) {
        refuse_gtid(changes);
    } else if (position_is_of_history(gtid)) { // the source replicates from this cluster. The next try finds the GTID executed
        refuse(changes, ER_LOCK_DEADLOCK, "Transaction %s is the cluster's own, and this node has not applied it yet", gtid);
    } else if (!role_now().is_possible) {
        refuse(changes, ER_NOT_SUPPORTED_YET, "Transaction %s is not committed: " ROLE_NEEDS_NEWER_NODES, gtid);
    } else if (strchr(gtid, ':') != strrchr(gtid, ':') && upgrade_versions().oldest < FIRST_WITH_TAGS) {
        refuse(changes, ER_NOT_SUPPORTED_YET, "Transaction %s has a tag, which MySQL 8.0 does not know. Upgrade all nodes first", gtid);
    } else {
        struct text event = {0};
        source_gtid_add_event(gtid, &event);
        changes->keys.failed |= event.failed;
        add_data(changes, bytes_of_text(&event));
        text_free(&event);
        keys_add_source_gtid(&changes->keys, gtid);
        changes->has_source_gtid = true;
        changes->must_be_empty = !is_replica;
    }
}

static void add_cascade_locks(struct changes *changes) {
    struct text fields = {0};
    struct text annotation = {0};
    for (size_t i = 0; i < table_count(changes); i++) {
        cascade_locks_annotate(&table_at(changes, i)->cascaded, &fields);
    }
    if (fields.length > 0) {
        annotation_add_event(&fields, &annotation);
        add_data(changes, bytes_of_text(&annotation));
    }
    if (fields.failed || annotation.failed || changes->keys.failed) {
        refuse(changes, ER_ERROR_DURING_COMMIT, NO_ROOM);
    }
    text_free(&fields);
    text_free(&annotation);
}

void changes_collect(struct changes *changes, const struct observed *observed) {
    const struct observed_caches *caches = observed_caches(observed);
    if (observed_gtid(observed)->kind != GTID_AUTOMATIC) {
        add_source_gtid(changes, server.current_thread());
    }
    if (!failed_statements_are_known(server.current_thread())) {
        refuse(changes, ER_NOT_SUPPORTED_YET, "A statement of a procedure has failed after its function had created or dropped a temporary "
               "table, and the server would still log its rows. Make that table before the statement");
    }
    if (changes->error) {
        return;
    }
    changes->described_at = catalog_changes();
    changes->thread_id = observed->thread_id;
    changes->guidance.is_mixed = changes->keys.is_mixed;
    read_cache(changes, caches->statement, false, false);
    read_cache(changes, caches->transaction, true, caches->is_definition);
    if (changes->keys.is_serial && !changes->keys.is_mixed && !changes->error) {
        add_cascade_locks(changes);
    }
    if (changes->keys.is_partial) {
        refuse(changes, ER_NOT_SUPPORTED_YET, "Carillon needs all columns of a row's keys: SET binlog_row_image = FULL");
    }
}

bool changes_are_held(const struct changes *changes) {
    bool held = false;
    for (size_t i = 0; i < table_count(changes); i++) {
        const struct table *table = table_at(changes, i);
        held |= turns_hold(table->database, table->name);
        for (size_t j = 0; j < table->key_count; j++) {
            held |= table->keys[j].role == KEY_PARENT && turns_hold(table->keys[j].database, table->keys[j].table);
        }
        for (const char *database = NULL, *name = NULL; changes->keys.is_serial && names_next(&table->cascaded, &database, &name);) {
            held |= turns_hold(database, name);
        }
    }
    return held;
}

bool changes_have_parent(const struct changes *changes) {
    bool has = false;
    for (size_t i = 0; i < table_count(changes); i++) {
        for (size_t j = 0; j < table_at(changes, i)->key_count; j++) {
            has |= table_at(changes, i)->keys[j].role == KEY_REFERENCED;
        }
    }
    return has;
}

bool changes_are_outdated(const struct changes *changes) {
    return changes->keys.is_serial && table_count(changes) > 0 && changes->described_at != catalog_changes();
}

void changes_free(struct changes *changes) {
    for (size_t i = 0; i < table_count(changes); i++) {
        catalog_give_back(table_at(changes, i));
    }
    text_free(&changes->tables);
    guidance_free(&changes->guidance);
    text_free(&changes->keys.scratch);
}
