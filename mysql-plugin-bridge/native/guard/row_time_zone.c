// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "row_time_zone.h"

#include "common_globals.h"
#include "node_facts.h"
#include "server.h"
#include "sql/statement.h"
#include "table_facts.h"
#include "write_rules.h"
#include "write_set/tables.h"

#include <pthread.h>
#include <stdio.h>
#include <string.h>

enum { QUERY_HEAD_BYTES = 13, SETTINGS_LENGTH_OFFSET = 11, FIELD_TIME_ZONE = 5 };

// A savepoint is the one statement that all readers of write sets pass over. The server writes none with a comment.
static const char STATEMENT[] = "SAVEPOINT /* for the time zone of the rows */ carillon_time_zone";

static void *variable;

static void find_variable(void) { variable = mariadb_variable("time_zone"); }

static bool is_in_utc(void *session, int scope) {
    const char *zone = mariadb_text_of(variable, session, scope);
    zone = strcmp(zone, "SYSTEM") == 0 ? mariadb.system_time_zone : zone;
    return strcmp(zone, "+00:00") == 0 || strcmp(zone, "UTC") == 0;
}

void row_time_zone_note(void *session, struct row_time_zone *zone) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, find_variable);
    const void *present = *(const void **)mariadb.session_value(variable, session, NULL);
    if (present == zone->zone) {
        return;
    }
    const bool is_own = present != *(const void **)mariadb.global_value(variable, session, NULL) &&
                        !(is_in_utc(session, SCOPE_SESSION) && is_in_utc(session, SCOPE_GLOBAL));
    zone->has_changed |= zone->zone && (is_own || *zone->own_name);
    zone->zone = present;
    if (is_own) {
        snprintf(zone->own_name, sizeof zone->own_name, "%s", mariadb_text_of(variable, session, SCOPE_SESSION));
    }
}

// Some appliers compute stored columns anew for a former version, and for the row that they look for, so such a table must have all its
// values from one zone. The catalog does not show a table while CREATE TABLE ... SELECT fills it.
static bool needs_one_zone(void *session, struct object_name table, int dependence) {
    if (mariadb_runs(session, "create_table ")) {
        const struct statement statement = mariadb_statement(session);
        return !statement_has_pair(&statement, "PRIMARY ", "KEY ");
    }
    return dependence & FINDS_ROWS_BY_STORED_TIME || (dependence & STORES_LOCAL_TIME && table_facts_is_versioned(table));
}

static int dependence_of(void *session, struct bytes names, bool *has_one_zone) {
    int dependence = 0;
    for (struct table_name table; !write_rules_create_plain_table(session) && names_next_table(&names, &table);) {
        char database[NAME_BYTES];
        char name[NAME_BYTES];
        snprintf(database, sizeof database, "%.*s", (int)table.database.length, (const char *)table.database.at);
        snprintf(name, sizeof name, "%.*s", (int)table.table.length, (const char *)table.table.at);
        const int own = *name ? table_facts_dependence((struct object_name){database, name}) : 0;
        dependence |= own;
        *has_one_zone |= own && needs_one_zone(session, (struct object_name){database, name}, own);
    }
    return dependence;
}

static bool can_travel(const struct row_time_zone *zone) {
    return !zone->has_changed && !node_facts_tell_of_first_release() &&
           !(strcmp(zone->own_name, "SYSTEM") == 0 && common_globals_differ(GLOBAL_SYSTEM_TIME_ZONE));
}

void row_time_zone_add_event(void *session, struct row_time_zone *zone, struct bytes names, struct text *event) {
    if (!zone->zone) { // the rows of CREATE TABLE ... SELECT have no keys
        row_time_zone_note(session, zone);
    }
    bool has_one_zone = false;
    if (!*zone->own_name || !(dependence_of(session, names, &has_one_zone) & (KEEPS_LOCAL_TIME | FINDS_ROWS_BY_TIME_ZONE)) ||
        has_one_zone || !can_travel(zone)) {
        return;
    }
    const uint8_t length = (uint8_t)strlen(zone->own_name);
    const uint8_t head[] = {[SETTINGS_LENGTH_OFFSET] = 2 + length, [QUERY_HEAD_BYTES] = FIELD_TIME_ZONE, length};
    binlog_add_header(event, BINLOG_QUERY, sizeof head + length + 1 + strlen(STATEMENT));
    text_add(event, head, sizeof head);
    text_add(event, zone->own_name, length + 1U); // the zero ends the empty name of a database
    text_add(event, STATEMENT, strlen(STATEMENT));
}

bool row_time_zone_is_lost(const struct row_time_zone *zone, struct bytes events) {
    return *zone->own_name && events.length > 0 && !row_time_zone_is_in(events);
}

bool row_time_zone_matters(void *session, struct bytes names) { return dependence_of(session, names, &(bool){0}) & KEEPS_LOCAL_TIME; }

bool row_time_zone_is_in(struct bytes events) {
    const size_t length = strlen(STATEMENT);
    struct bytes first;
    return binlog_next(&events, &first) && binlog_type(first) == BINLOG_QUERY && first.length > length &&
           memcmp(first.at + first.length - length, STATEMENT, length) == 0;
}
