// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "completion.h"

#include "lock_timeouts.h"
#include "server.h"
#include "session_variables.h"
#include "sql/statement.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// Fields of a Query event.
enum { FIELD_INVOKER = 11, FIELD_MICROSECONDS = 128, FIELD_DEFAULT_COLLATIONS = 131 };

#define PREFIX "SET STATEMENT /* as on the origin */"
#define NOTES " /* notes:"
#define ON_ACCOUNTS "create_user alter_user rename_user drop_user grant revoke revoke_all grant_role revoke_role "

static void add_counted(struct text *to, const char *text, size_t length) {
    const uint8_t count = (uint8_t)length;
    text_add(to, &count, sizeof count);
    text_add(to, text, count);
}

// The server names the account behind CURRENT_USER only for some statements.
static void add_invoker(void *session, struct text *to) {
    size_t length = 0;
    text_add(to, &(uint8_t){FIELD_INVOKER}, 1);
    const char *user = mariadb.user(session, &length);
    add_counted(to, user, length);
    const char *host = mariadb.host(session, &length);
    add_counted(to, host, length);
}

// SET PASSWORD needs no name, and the server forgets whom it means once the statement is prepared.
static bool may_mean_own_account(void *session, const struct statement *body) {
    return mariadb_runs(session, "set_option ") || (mariadb_runs(session, ON_ACCOUNTS) && statement_has(body, "CURRENT_USER "));
}

static bool is_completed(const struct statement *whole) {
    return whole->length >= strlen(PREFIX) && memcmp(whole->text, PREFIX, strlen(PREFIX)) == 0;
}

// The server adds this field only if its parser has needed the variable, and an applier empties the variable for an event without it. The
// value is a list of CHARSET=COLLATION, and the field has their numbers.
static void add_default_collations(void *session, struct text *to) {
    void *variable = mariadb_variable("character_set_collations");
    if (!variable) {
        return;
    }
    struct text list = {0};
    struct text numbers = {0};
    text_format(&list, "%s", mariadb_text_of(variable, session, SCOPE_SESSION));
    for (char *rest = list.failed ? NULL : list.at; rest && *rest;) {
        const char *charset = strsep(&rest, "=");
        const char *collation = rest ? strsep(&rest, ",") : "";
        const uint16_t pair[] = {(uint16_t)mariadb.charset_number(charset, PRIMARY_COLLATION, 0),
                                 (uint16_t)mariadb.collation_number(collation, 0)};
        text_add(&numbers, pair, sizeof pair);
    }
    if (numbers.length > 0) {
        text_add(to, (uint8_t[]){FIELD_DEFAULT_COLLATIONS, (uint8_t)(numbers.length / sizeof(uint16_t[2]))}, 2);
        text_add(to, numbers.at, numbers.length);
    }
    to->failed |= list.failed || numbers.failed;
    text_free(&list);
    text_free(&numbers);
}

// An applier has neither user variables nor parameters. It needs no such SET STATEMENT, since the prefix and the event have its values.
static bool has_setting_from_variable(const struct query_event *event) {
    const struct statement settings = {event->whole.text, event->whole.length - event->body.length, event->whole.sql_mode,
                                       VERSION_OF_MARIADB};
    return statement_has(&settings, "? @ ");
}

// Appliers trust only the first prefix, so one that the client has typed does no harm. Of two SET STATEMENT the server takes only the inner
// one, so an applier without the guard obeys the client's.
bool completion_add(void *session, const struct query_event *found, const struct text *corrected, const struct text *notes,
                    struct text *events) {
    struct query_changes changes = {.text.failed = notes->failed || corrected->failed};
    text_format(&changes.text, PREFIX);
    session_variables_add(session, &changes.text);
    changes.text.length -= !changes.text.failed; // the last comma
    if (notes->length > 0 && !notes->failed) {
        text_format(&changes.text, NOTES "%s */", notes->at);
    }
    text_format(&changes.text, " FOR ");
    struct statement statement = has_setting_from_variable(found) ? found->body : found->whole;
    if (corrected->length > 0) {
        statement.text = corrected->at;
        statement.length = corrected->length;
    }
    lock_timeouts_add_without(&statement, &changes.text);
    if (!*found->query.user && may_mean_own_account(session, &found->body)) {
        add_invoker(session, &changes.first_settings);
    }
    const uint32_t microseconds = FIELD_MICROSECONDS | (uint32_t)(mariadb.start_time(session) % 1000000) << CHAR_BIT;
    text_add(&changes.last_settings, &microseconds, sizeof microseconds);
    add_default_collations(session, &changes.last_settings);
    return query_event_rewrite(found, &changes, events);
}

// NULL if the statement has no prefix.
static const char *end_of_prefix(const struct statement *whole) {
    return is_completed(whole) ? memmem(whole->text, whole->length, " FOR ", strlen(" FOR ")) : NULL;
}

const char *completion_find_note(const struct query_event *found, const char *name) {
    const struct statement *whole = &found->whole;
    const char *end = end_of_prefix(whole);
    char wanted[VALUE_BYTES];
    const size_t length = (size_t)snprintf(wanted, sizeof wanted, " %s=", name);
    const char *note = end ? memmem(whole->text, (size_t)(end - whole->text), wanted, length) : NULL;
    return note ? note + length : NULL;
}

// `assignment` begins with its blank, and has no comma. The two lists mostly have the same order, so `*from` follows the search.
static bool differs_from_own(struct server_string assignment, const struct text *own, size_t *from) {
    const char *equals = memchr(assignment.at, '=', assignment.length);
    const size_t name_length = equals ? (size_t)(equals + 1 - assignment.at) : assignment.length;
    const char *next = own->at + *from;
    const char *same = strncmp(next, assignment.at, name_length) == 0 ? next : memmem(own->at, own->length, assignment.at, name_length);
    if (!same) { // this server lacks the variable
        return false;
    }
    const size_t length = 1 + strcspn(same + 1, " ");
    *from = (size_t)(same - own->at) + length;
    return length != assignment.length + 1 || memcmp(same, assignment.at, assignment.length) != 0;
}

// With a value that this node does not take, the statement would fail here although it may not need that value. If it does, the comparison
// of its outcome shows that.
static void add_if_accepted(struct server_string assignment, struct text *needed) {
    char *alone = strndup(assignment.at, assignment.length);
    if (alone && session_variables_are_accepted(alone)) {
        text_format(needed, "%s%s", needed->length ? "," : "", alone);
    }
    needed->failed |= !alone;
    free(alone);
}

static void add_needed(void *session, const char *list, const char *end, struct text *needed) {
    struct text own = {0};
    session_variables_add(session, &own);
    size_t from = 0;
    for (const char *at = list, *next; !own.failed && at < end && at[1] != '/'; at = next) { // until the notes
        next = memchr(at + 1, ' ', (size_t)(end - at));
        const struct server_string assignment = {at, (size_t)(next - at) - (next[-1] == ',')};
        if (differs_from_own(assignment, &own, &from)) {
            add_if_accepted(assignment, needed);
        }
    }
    needed->failed |= own.failed;
    text_free(&own);
}

bool completion_reduce(void *session, const struct query_event *found, struct text *events) {
    const struct statement *whole = &found->whole;
    const char *end = end_of_prefix(whole);
    if (!end) {
        return false;
    }
    struct text needed = {0};
    add_needed(session, whole->text + strlen(PREFIX), end, &needed);
    const char *rest = end + strlen(" FOR ");
    const struct statement typed = {rest, (size_t)(whole->text + whole->length - rest), whole->sql_mode, whole->server_version};
    struct query_changes changes = {.text.failed = needed.failed};
    if (needed.length > 0 && !needed.failed) {
        // The list goes into the client's innermost SET STATEMENT, if there is one.
        const char *list = NULL;
        for (struct lexer lexer = lexer_begin(&typed); lexer_advance(&lexer) && lexer.at <= found->body.text;) {
            list = token_is(lexer.before, "SET ") && token_is(lexer.token, "STATEMENT ") ? lexer.at : list;
        }
        if (list) {
            text_format(&changes.text, "%.*s%s,", (int)(list - rest), rest, needed.at);
            rest = list;
        } else {
            text_format(&changes.text, "SET STATEMENT%s FOR ", needed.at);
        }
    }
    text_free(&needed);
    text_add(&changes.text, rest, (size_t)(typed.text + typed.length - rest));
    return query_event_rewrite(found, &changes, events);
}

void completion_remove_filter(const struct query_event *found) {
    void *filter = mariadb.filter_of(&(struct server_string){"wsrep", strlen("wsrep")});
    if (filter && !mariadb.passes(filter, found->query.database)) {
        mariadb.set_wanted_databases(filter, "");
        mariadb.set_ignored_databases(filter, "");
    }
}
