// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "guidance.h"

#include "keyless.h"
#include "mysql/admission/opening.h"
#include "mysql/admission/strict.h"
#include "mysql/admission/upgrade.h"
#include "mysql/apply/annotation.h"
#include "mysql/apply/bare_keys.h"
#include "mysql/node/common_settings.h"
#include "sql/statement.h"

#include <stdio.h>
#include <string.h>

// Each server fills these tables of database mysql for itself, so a row that a client writes may be there already, or be missing.
static const char *const OF_EACH_SERVER[] = {"innodb_table_stats", "innodb_index_stats", "component", "plugin", "func", "servers"};

static bool is_of_each_server(const struct table *table) {
    for (size_t i = 0; strcmp(table->database, "mysql") == 0 && i < sizeof OF_EACH_SERVER / sizeof *OF_EACH_SERVER; i++) {
        if (strcmp(table->name, OF_EACH_SERVER[i]) == 0) {
            return true;
        }
    }
    return false;
}

static bool has_flag(struct bytes event, uint8_t flag) { return event.at[ROWS_FLAGS_OFFSET] & flag; }

static bool is_among(const struct text *names, const struct table *table) {
    for (const char *database = NULL, *name = NULL; names_next(names, &database, &name);) {
        if (strcmp(database, table->database) == 0 && strcmp(name, table->name) == 0) {
            return true;
        }
    }
    return false;
}

// A DELETE of several tables also logs those rows of a child that the cascade of its parent has just deleted. The rows that a cascade logs
// itself are there; but the rows of the statement can follow them in one event, where a table refers to itself.
static bool may_be_gone(const struct guidance *guidance, const struct table *table, struct bytes event) {
    const bool is_of_cascade = has_flag(event, ROWS_CASCADES_ARE_LOGGED) && has_flag(event, ROWS_NO_FOREIGN_KEY_CHECKS);
    return binlog_type(event) == BINLOG_DELETE && is_among(&guidance->cascaded, table) &&
           (!is_of_cascade || is_among(&table->cascaded, table));
}

static bool has_foreign_keys(const struct table *table) {
    bool has = false;
    for (size_t i = 0; i < table->key_count; i++) {
        has |= table->keys[i].role == KEY_PARENT || table->keys[i].role == KEY_REFERENCED;
    }
    return has;
}

// Where cascades are logged the events have all rows, and an applier that checked foreign keys could only differ from the origin: REPLACE
// deletes a parent without a cascade, and the rows of a cascade can share an event with rows that are checked. A row that gets a parent
// keeps its check, whose lock on the parent keeps the applier's own clients from deleting that unseen.
static void drop_needless_checks(struct guidance *guidance, const struct table *table, struct bytes event,
                                 struct reference_changes changes) {
    if (!has_flag(event, ROWS_CASCADES_ARE_LOGGED) || has_flag(event, ROWS_NO_FOREIGN_KEY_CHECKS) || changes.new_parents ||
        binlog_type(event) == BINLOG_INSERT || !has_foreign_keys(table)) {
        return;
    }
    struct text *events = &guidance->events;
    if (events->length == 0) {
        text_add(events, event.at, event.length);
    }
    struct bytes rest = {(const uint8_t *)events->at, events->failed ? 0 : events->length};
    for (struct bytes each; binlog_next(&rest, &each);) {
        if (binlog_is_rows(each)) {
            events->at[each.at - (const uint8_t *)events->at + ROWS_FLAGS_OFFSET] |= ROWS_NO_FOREIGN_KEY_CHECKS;
        }
    }
}

// MariaDB checks the foreign keys of all rows of a statement, or of none.
static bool suits_mariadb(const struct table *table, struct bytes event, struct reference_changes changes) {
    if (has_flag(event, ROWS_CASCADES_ARE_LOGGED) && changes.leaves_children) {
        server_raise(ER_NOT_SUPPORTED_YET, "MariaDB cannot follow this server's changes to %s.%s, which foreign keys refer to. While the "
                     "group has both kinds of server, start this one with innodb_native_foreign_keys=ON", table->database, table->name);
        return false;
    }
    return true;
}

static void follow_cascades(struct guidance *guidance, const struct table *table, struct bytes event) {
    if (binlog_type(event) != BINLOG_DELETE) {
        return;
    }
    for (const char *database = NULL, *name = NULL; names_next(&table->cascaded, &database, &name);) {
        bool is_known = false;
        for (const char *its_database = NULL, *its_name = NULL; names_next(&guidance->cascaded, &its_database, &its_name);) {
            is_known |= strcmp(database, its_database) == 0 && strcmp(name, its_name) == 0;
        }
        if (!is_known) {
            names_add(&guidance->cascaded, database, name);
        }
    }
}

static bool allows_in_mixed_group(const struct table *table, const struct evaluation *evaluation) {
    return !table->has_expressions || !evaluation_unlike_server(evaluation, 1U << VARIABLE_TIME_ZONE) ||
           strict_allows("MariaDB would compute the expressions of %s.%s in its own time zone. While the group has both kinds of server, "
                         "write to this table with the global time_zone", table->database, table->name);
}

// The annotation tells an applier the session's values, but neither how its server has opened the table, nor what SYSTEM stands for.
static bool suits_other_nodes(const struct table *table, const struct evaluation *evaluation) {
    const unsigned differences = common_settings_differences();
    if (!differences) {
        return true;
    }
    const bool uses_system_zone = table->computes_by >> VARIABLE_TIME_ZONE & 1 && evaluation_has_system_zone(evaluation);
    char subject[2 * NAME_BYTES + 32];
    snprintf(subject, sizeof subject, "an expression of %s.%s", table->database, table->name);
    const unsigned concerned = common_settings_of_variables(table->finds_rows_by) | (unsigned)uses_system_zone << COMMON_SYSTEM_TIME_ZONE |
                               opening_settings_of_table(table->database, table->name, differences);
    return common_settings_allow(concerned, subject);
}

// An applier opens all tables of a statement for its first rows, and needs the values by then: see opening.h.
static void annotate(struct guidance *guidance, const struct evaluation *evaluation, bool tolerates) {
    const bool is_news = guidance->has_expressions &&
                         (!guidance->has_evaluation || memcmp(evaluation, &guidance->evaluation, sizeof *evaluation) != 0 ||
                          guidance->needs_time_zone != guidance->has_required_time_zone);
    if (!is_news && tolerates == guidance->tolerates) {
        return;
    }
    struct text fields = {0};
    if (is_news) {
        evaluation_annotate(evaluation, &fields);
        if (!guidance->needs_time_zone) {
            annotation_add(&fields, "any_time_zone", "ON");
        }
        guidance->has_required_time_zone = guidance->needs_time_zone;
        guidance->evaluation = *evaluation;
        guidance->has_evaluation = true;
    }
    if (tolerates != guidance->tolerates) {
        annotation_add(&fields, "rbr_exec_mode", tolerates ? "IDEMPOTENT" : "STRICT");
        guidance->tolerates = tolerates;
    }
    annotation_add_event(&fields, &guidance->events);
    text_free(&fields);
}

// A node of another series that is down now must not apply these rows either.
static void annotate_changed_words(struct guidance *guidance, const struct table *table) {
    struct text fields = {0};
    if (table->changed_words.length > 0 && table != guidance->computed && upgrade_add_version(&fields)) {
        annotation_add(&fields, "changed_words", table->changed_words.at);
        annotation_add_event(&fields, &guidance->events);
        guidance->computed = table;
    }
    text_free(&fields);
}

// Any of the old rows may have been written with other values of the variables than the session has.
static void annotate_key(struct guidance *guidance, const struct table *table) {
    struct text fields = {0};
    annotation_add(&fields, BARE_KEYS_FIELD, table->key_columns);
    annotation_add_event(&fields, &guidance->events);
    text_free(&fields);
}

// The words of an expression do not show whether it depends on these.
#define UNTRACED_VARIABLES (1U << VARIABLE_DIVISION_DIGITS | 1U << VARIABLE_WEEK_FORMAT | 1U << VARIABLE_PACKET_LIMIT)

bool guidance_add_rows(struct guidance *guidance, const struct table *table, struct bytes event, struct reference_changes changes,
                       uint64_t position) {
    text_clear(&guidance->events);
    struct evaluation evaluation = {0};
    const unsigned unknown = guidance->has_expressions ? evaluation_at(server.current_thread(), position, &evaluation) : 0;
    if (table->has_expressions && unknown & (table->computes_by | UNTRACED_VARIABLES) &&
        !strict_allows("A trigger or function of this transaction has run with another time_zone, sql_mode or similar variable than its "
                       "statement, so the other nodes cannot compute the expressions of %s.%s alike. Set the variable before the statement",
                       table->database, table->name)) {
        return false;
    }
    const bool has_bare_key = *table->key_columns && bare_keys_are_possible();
    const char *own = table->is_searched_by && !has_bare_key ? evaluation_unlike_server(&evaluation, table->is_searched_by) : NULL;
    if (own && !strict_allows("The other nodes find the rows of %s.%s by a generated column that may depend on %s, so all its writers need "
                              "the global value of that. Set it, or give the table a primary key of ordinary columns. Make dumps with "
                              "--skip-tz-utc", table->database, table->name, own)) {
        return false;
    }
    if (table->has_expressions && !suits_other_nodes(table, &evaluation)) {
        return false;
    }
    if (keyless_may_be_mistaken(table, event) &&
        !strict_allows("Table %s.%s has a functional index and no primary key, so the other nodes could mistake a row with NULL or an "
                       "empty string for another row. Add a primary key, or index a generated column", table->database, table->name)) {
        return false;
    }
    if ((guidance->is_mixed && !suits_mariadb(table, event, changes)) ||
        !upgrade_allows_expressions(table->database, table->name, &table->changed_words)) {
        return false;
    }
    const bool is_gone = may_be_gone(guidance, table, event);
    if (is_gone && guidance->is_mixed &&
        !strict_allows("One statement deletes rows of %s.%s and of a parent that cascades to them, so MariaDB may not find the "
                       "rows. Delete from the child first, by a statement of its own", table->database, table->name)) {
        return false;
    }
    if (!guidance->is_mixed) {
        annotate_changed_words(guidance, table);
        annotate(guidance, &evaluation, is_gone || is_of_each_server(table));
    } else if (!allows_in_mixed_group(table, &evaluation)) {
        return false;
    }
    if (has_bare_key && binlog_type(event) != BINLOG_INSERT) {
        annotate_key(guidance, table);
    }
    if (keyless_depends_on_order(table, event) || (is_gone && !table->has_identity)) { // a missing row would end the search for others
        keyless_add_row_by_row(table, event, &guidance->events);
    } else if (guidance->events.length > 0) {
        text_add(&guidance->events, event.at, event.length);
    }
    if (!guidance->is_mixed) {
        drop_needless_checks(guidance, table, event, changes);
    }
    follow_cascades(guidance, table, event);
    guidance->events.failed |= guidance->cascaded.failed;
    if (event.at[ROWS_FLAGS_OFFSET] & ROWS_END_STATEMENT) {
        text_clear(&guidance->cascaded);
    }
    return true;
}

void guidance_free(struct guidance *guidance) {
    text_free(&guidance->cascaded);
    text_free(&guidance->events);
}
