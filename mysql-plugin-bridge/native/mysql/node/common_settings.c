// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "common_settings.h"

#include "base/lexer.h"
#include "base/system_zone.h"
#include "base/uuid.h"
#include "mysql/admission/strict.h"
#include "mysql/apply/announcement.h"
#include "node.h"
#include "session/identity.h"
#include "write_set/mixed.h"

#include <stdlib.h>
#include <string.h>

enum { MEMBERS_MAX = 256, DEFAULT_DIVISION_DIGITS = 4 };

static const char FIELD[] = "common_settings";
static const char *const NAMES[COMMON_SETTINGS] = {
    [COMMON_DIVISION_DIGITS] = "global div_precision_increment",
    [COMMON_LOCALE] = "global lc_time_names",
    [COMMON_SUBTRACTION] = "global sql_mode NO_UNSIGNED_SUBTRACTION",
    [COMMON_BACKSLASHES] = "global sql_mode NO_BACKSLASH_ESCAPES",
    [COMMON_TIME_ZONE] = "global time_zone",
    [COMMON_SYSTEM_TIME_ZONE] = "system time zone",
    [COMMON_MODES_OF_VALUES] = "global sql_mode ALLOW_INVALID_DATES, PAD_CHAR_TO_FULL_LENGTH or TIME_TRUNCATE_FRACTIONAL",
    [COMMON_ENCRYPTION_MODE] = "global block_encryption_mode",
};

// Each default is 0, and so is UTC.
struct values {
    uint64_t of[COMMON_SETTINGS];
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct member {
    wsrep_uuid_t id;
    struct values values;
} heard[MEMBERS_MAX];
static size_t heard_count;
static bool has_begun;
static struct values announced; // at first the values of the start
// The settings that have changed, until this node has committed its latest announcement, and with it all earlier write sets. Values would
// not tell that: a setting may get its former value again while announcements are on their way.
static unsigned unsettled;
static int64_t announced_at;    // that seqno. Only the thread that announces uses it
static bool has_spoken;         // ever
static bool is_heard;           // by all members of the view

static uint64_t global_value(enum server_variable variable) { return *(const uint64_t *)server.global_place(server.variables[variable]); }

static uint64_t global_zone(void) {
    const struct server_text *name = server_time_zone_name((const void *)(uintptr_t)global_value(VARIABLE_TIME_ZONE));
    return system_zone_id_of_name(name->at, name->length);
}

static struct values own_values(void) {
    const uint64_t mode = global_value(VARIABLE_SQL_MODE);
    return (struct values){{
        [COMMON_DIVISION_DIGITS] = global_value(VARIABLE_DIVISION_DIGITS) ^ DEFAULT_DIVISION_DIGITS,
        [COMMON_LOCALE] = ((const struct server_locale *)(uintptr_t)global_value(VARIABLE_LOCALE))->number,
        [COMMON_SUBTRACTION] = mode & MODE_NO_UNSIGNED_SUBTRACTION,
        [COMMON_BACKSLASHES] = mode & MODE_NO_BACKSLASH_ESCAPES,
        [COMMON_TIME_ZONE] = global_zone(),
        [COMMON_SYSTEM_TIME_ZONE] = system_zone_id(),
        [COMMON_MODES_OF_VALUES] = mode & (MODE_ALLOW_INVALID_DATES | MODE_PAD_CHAR_TO_FULL_LENGTH | MODE_TIME_TRUNCATE_FRACTIONAL),
        [COMMON_ENCRYPTION_MODE] = global_value(VARIABLE_ENCRYPTION_MODE),
    }};
}

static unsigned compare(const struct values *one, const struct values *other) {
    unsigned differences = 0;
    for (size_t i = 0; i < COMMON_SETTINGS; i++) {
        differences |= (unsigned)(one->of[i] != other->of[i]) << i;
    }
    return differences;
}

// Under the lock.
static unsigned compare_with_members(const struct values *own) {
    unsigned differences = 0;
    for (size_t i = 0; i < heard_count; i++) {
        differences |= compare(own, &heard[i].values);
    }
    return differences;
}

// Under the lock.
static unsigned changes_of(const struct values *own) { return has_begun ? compare(own, &announced) | unsettled : 0; }

unsigned common_settings_changes(void) {
    const struct values own = own_values();
    pthread_mutex_lock(&lock);
    const unsigned changes = changes_of(&own);
    pthread_mutex_unlock(&lock);
    return changes;
}

unsigned common_settings_differences(void) {
    const struct values own = own_values();
    pthread_mutex_lock(&lock);
    const unsigned differences = compare_with_members(&own) | changes_of(&own);
    pthread_mutex_unlock(&lock);
    return differences;
}

static uint64_t annotated(const struct text *fields, const char *name, uint64_t otherwise) {
    const char *value = annotation_value(fields, name);
    return value ? strtoull(value, NULL, 10) : otherwise;
}

unsigned common_settings_unlike_annotation(const struct text *fields) {
    const struct values own = own_values();
    const uint64_t mode = annotated(fields, "sql_mode", global_value(VARIABLE_SQL_MODE));
    struct values other = own;
    other.of[COMMON_DIVISION_DIGITS] =
        annotated(fields, "div_precision_increment", global_value(VARIABLE_DIVISION_DIGITS)) ^ DEFAULT_DIVISION_DIGITS;
    other.of[COMMON_LOCALE] = annotated(fields, "lc_time_names", own.of[COMMON_LOCALE]);
    other.of[COMMON_SUBTRACTION] = mode & MODE_NO_UNSIGNED_SUBTRACTION;
    other.of[COMMON_BACKSLASHES] = mode & MODE_NO_BACKSLASH_ESCAPES;
    return compare(&own, &other);
}

unsigned common_settings_of_variables(unsigned variables) {
    return (variables >> VARIABLE_TIME_ZONE & 1) << COMMON_TIME_ZONE | (variables >> VARIABLE_SQL_MODE & 1) << COMMON_MODES_OF_VALUES |
           (variables >> VARIABLE_LOCALE & 1) << COMMON_LOCALE | (variables >> VARIABLE_ENCRYPTION_MODE & 1) << COMMON_ENCRYPTION_MODE;
}

bool common_settings_allow(unsigned concerned, const char *subject) {
    const unsigned differences = concerned ? concerned & common_settings_differences() : 0;
    const int first = differences ? __builtin_ctz(differences) : 0;
    const char *other_way = first == COMMON_SYSTEM_TIME_ZONE ? ", or give the session a time_zone other than SYSTEM" : "";
    return !differences || strict_allows("The nodes differ in their %s, or it has just been changed, and %s depends on it. Give all nodes "
                                         "the same value%s", NAMES[first], subject, other_way);
}

// Returns the seqno, which is undefined if no node hears the announcement.
static int64_t announce(const struct values *own) {
    struct text list = {0};
    struct text fields = {0};
    for (size_t i = 0; i < COMMON_SETTINGS; i++) {
        text_format(&list, "%s%llx", i ? " " : "", (unsigned long long)own->of[i]);
    }
    if (!list.failed) {
        annotation_add(&fields, FIELD, list.at);
    }
    const int64_t seqno = list.failed ? WSREP_SEQNO_UNDEFINED : announcement_send(&fields);
    text_free(&list);
    text_free(&fields);
    return seqno;
}

void common_settings_keep(void) {
    const struct values own = own_values();
    const bool may_speak = node_is_ready() && !node_provider()->mixed->is_on;
    pthread_mutex_lock(&lock);
    if (!has_begun || !may_speak) {
        is_heard &= !compare(&own, &announced);
        announced = own;
        announced_at = 0;
    }
    has_begun = true;
    if (monitor_reached(&node_provider()->commit) >= announced_at) { // the other nodes have had a second to contradict, too
        unsettled = 0;
    }
    const bool is_news = compare(&own, &announced) ||
                         (!is_heard && (has_spoken || compare(&own, &(struct values){0}) || compare_with_members(&own)));
    const bool speaks = may_speak && is_news;
    if (speaks) {
        unsettled |= compare(&own, &announced);
        announced = own;
        has_spoken = is_heard = true;
    }
    pthread_mutex_unlock(&lock);
    announced_at = speaks ? announce(&own) : announced_at;
    if (announced_at < 0) {
        announced_at = INT64_MAX;
        pthread_mutex_lock(&lock);
        is_heard = false;
        pthread_mutex_unlock(&lock);
    }
}

static struct values read_values(const char *list) {
    struct values values;
    char *rest = NULL;
    for (size_t i = 0; i < COMMON_SETTINGS; i++, list = rest) {
        values.of[i] = strtoull(list, &rest, 16);
    }
    return values;
}

// Under the lock.
static void remember(struct member member) {
    size_t place = 0;
    while (place < heard_count && !uuid_equal(&heard[place].id, &member.id)) {
        place++;
    }
    if (place < MEMBERS_MAX) {
        heard[place] = member;
        heard_count += place == heard_count;
    }
}

bool common_settings_hear(struct bytes events, const wsrep_uuid_t *origin) {
    struct text fields = {0};
    const char *list = announcement_read(events, &fields) ? annotation_value(&fields, FIELD) : NULL;
    if (list) {
        const wsrep_uuid_t own = session_id(node_provider()->session);
        pthread_mutex_lock(&lock);
        if (!uuid_equal(origin, &own)) {
            remember((struct member){*origin, read_values(list)});
        }
        pthread_mutex_unlock(&lock);
    }
    text_free(&fields);
    return list != NULL;
}

// A new member has heard nothing yet, and one that has left applies nothing.
void common_settings_view(const wsrep_view_info_t *view) {
    pthread_mutex_lock(&lock);
    size_t kept = 0;
    for (size_t i = 0; i < heard_count; i++) {
        bool is_member = false;
        for (int j = 0; j < view->memb_num; j++) {
            is_member |= uuid_equal(&view->members[j].id, &heard[i].id);
        }
        if (is_member) {
            heard[kept++] = heard[i];
        }
    }
    heard_count = kept;
    is_heard = false;
    pthread_mutex_unlock(&lock);
}
