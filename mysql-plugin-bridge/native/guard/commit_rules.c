// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "commit_rules.h"

#include "common_globals.h"
#include "created_table.h"
#include "mariadb/query_event.h"
#include "row_time_zone.h"
#include "server.h"
#include "sql/statement.h"
#include "strict.h"
#include "table_facts.h"
#include "write_rules.h"
#include "write_set/tables.h"
#include "write_set/write_set.h"

#include <stdio.h>
#include <string.h>

// An applier closes its tables for a statement, such as SAVEPOINT, and opens them again only for a new table map.
static bool has_rows_without_table(struct bytes events) {
    bool has_table = false;
    for (struct bytes event; binlog_next(&events, &event);) {
        if (binlog_is_any_rows_v1(event) && !has_table) {
            return true;
        }
        has_table = binlog_type(event) == BINLOG_TABLE_MAP || (has_table && binlog_type(event) != BINLOG_QUERY);
    }
    return false;
}

// The rules for statements see to it that writes travel as rows, but the server does not announce every statement. Beside rows a
// transaction has only the texts of its bounds, and those of the tables that it creates or drops.
static bool has_write_as_text(struct bytes events) {
    struct query_event found;
    for (struct bytes event; binlog_next(&events, &event);) {
        if (binlog_type(event) == BINLOG_LOAD_QUERY ||
            (binlog_type(event) == BINLOG_QUERY && query_event_read(event, &found) &&
             !statement_begins_with(&found.body, "BEGIN COMMIT ROLLBACK SAVEPOINT XA CREATE DROP "))) {
            return true;
        }
    }
    return false;
}

static bool only_inserts(struct bytes events) {
    for (struct bytes event; binlog_next(&events, &event);) {
        if (binlog_plain_type(event) == BINLOG_UPDATE_V1 || binlog_plain_type(event) == BINLOG_DELETE_V1) {
            return false;
        }
    }
    return true;
}

// The rule for DDL keeps such a foreign key from being made, but a table may be older than the guard. A write set has no rows of a cascade.
// InnoDB adds a key of the child, and forbids parallel applying. So do streaming and tables without a key, but no insert cascades.
static bool cascades_into_versions(const struct write_set *ws, uint32_t flags) {
    const bool may_cascade = flags & WSREP_FLAG_PA_UNSAFE && !only_inserts((struct bytes){ws->data.at, ws->data.length});
    struct bytes names = {ws->names.at, may_cascade ? ws->names.length : 0};
    for (struct table_name table; names_next_table(&names, &table);) {
        char database[NAME_BYTES];
        char name[NAME_BYTES];
        snprintf(database, sizeof database, "%.*s", (int)table.database.length, (const char *)table.database.at);
        snprintf(name, sizeof name, "%.*s", (int)table.table.length, (const char *)table.table.at);
        const struct object_name child = {database, name};
        if (*name && table_facts_is_versioned(child) && catalog_ask(child, HAS_CASCADE) == 1) {
            return true;
        }
    }
    return false;
}

// Whether an update or a delete of that table follows, before the next map of that table.
static bool looks_for_rows(struct bytes events, struct bytes table_map) {
    for (struct bytes event; binlog_next(&events, &event);) {
        const enum binlog_type type = binlog_plain_type(event);
        if ((type == BINLOG_TABLE_MAP || type == BINLOG_UPDATE_V1 || type == BINLOG_DELETE_V1) &&
            event.length >= EVENT_HEADER + TABLE_ID_BYTES &&
            memcmp(event.at + EVENT_HEADER, table_map.at + EVENT_HEADER, TABLE_ID_BYTES) == 0) {
            return type != BINLOG_TABLE_MAP;
        }
    }
    return false;
}

static bool has_other_virtual_values(void *session, struct object_name table, bool has_lost_zone) {
    const int dependence = table_facts_dependence(table);
    return dependence & FINDS_ROWS_BY_VARYING ||
           (dependence & FINDS_ROWS_BY_PRECISION && write_rules_has_other_precision(session)) ||
           (dependence & FINDS_ROWS_BY_TIME_ZONE && (has_lost_zone || common_globals_differ(GLOBAL_TIME_ZONE)));
}

// Without a primary key an applier finds a row by all its values, and computes the virtual ones itself. The server forbids parallel
// applying for each update or delete in such a table.
static bool would_miss_rows(void *session, struct bytes events, uint32_t flags, bool has_lost_zone) {
    struct table_map map;
    for (struct bytes event; flags & WSREP_FLAG_PA_UNSAFE && binlog_next(&events, &event);) {
        if (binlog_type(event) == BINLOG_TABLE_MAP && binlog_read_table_map(event, &map) &&
            has_other_virtual_values(session, (struct object_name){map.database, map.name}, has_lost_zone) &&
            looks_for_rows(events, event)) {
            return true;
        }
    }
    return false;
}

static bool refuse_rows(const struct provider *p, const char *reason, uint32_t flags) {
    if (flags & WSREP_FLAG_TRX_END) {
        strict_refuse(reason);
    } else { // the server sends a fragment under a session of its own, whose errors reach no client
        provider_log(p, WSREP_LOG_WARN, "A fragment is refused: %s", reason);
    }
    return false;
}

bool commit_rules_admit(const struct provider *p, void *session, const struct write_set *ws, const struct row_time_zone *zone,
                        uint32_t flags) {
    const struct bytes events = {ws->data.at, ws->data.length};
    if (has_rows_without_table(events)) {
        return refuse_rows(p, "the other nodes could not apply the rows of this transaction. Use no savepoint in a trigger or function "
                              "together with wsrep_trx_fragment_size", flags);
    }
    if (p->options.strictness != STRICTNESS_ENFORCING) {
        return true;
    }
    if (session && has_write_as_text(events) && !mariadb.is_replica(session)) {
        return refuse_rows(p, "as text a write of this transaction could change other rows on other nodes. Set binlog_format=ROW, and "
                              "version tables by time, not by transaction", flags);
    }
    if (session && created_table_may_lack_rows(session, events)) {
        return refuse_rows(p, "IGNORE has left out a row, and this node's new table may have lost another one with it. Create the table "
                              "first, and then fill it by INSERT IGNORE", flags);
    }
    if (created_table_may_lose_characters(events)) {
        return refuse_rows(p, "a default or a member of the new table has a character, such as an emoji, that the other nodes would get "
                              "as a question mark. Create the table first, and then fill it", flags);
    }
    if (cascades_into_versions(ws, flags)) {
        return refuse_rows(p, "a foreign key has cascaded into a system-versioned table, and each node would give other times to the "
                              "versions. Change the child's rows first, or use RESTRICT", flags);
    }
    const bool has_lost_zone = row_time_zone_is_lost(zone, events);
    if (session && has_lost_zone && row_time_zone_matters(session, (struct bytes){ws->names.at, ws->names.length})) {
        return refuse_rows(p, "a generated column depends on time_zone, and the other nodes cannot use the session's for this "
                              "transaction. Give the session the global value", flags);
    }
    if (session && would_miss_rows(session, events, flags, has_lost_zone)) {
        return refuse_rows(p, "another node would compute other values for a virtual column, and would not find the changed rows of a "
                              "table without a primary key. Add a primary key", flags);
    }
    return true;
}
