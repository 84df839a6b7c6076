// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "completion.h"

#include "catalog.h"
#include "lock_timeouts.h"
#include "server.h"
#include "sql/statement.h"

#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>

// Fields of a Query event.
enum { FIELD_INVOKER = 11, FIELD_MICROSECONDS = 128 };

#define PREFIX "SET STATEMENT /* as on the origin */"
// Without it a string would have the client's collation_connection, and the server reads no time zone in UTF-16.
#define INTRODUCER "_latin1"
#define NOTES " /* notes:"
#define ON_ACCOUNTS "create_user alter_user rename_user drop_user grant revoke revoke_all grant_role revoke_role "

// An applier of an earlier release runs the whole list, so each variable must exist in MariaDB 10.11.
static struct setting {
    const char *name;
    bool is_text;
    const char *commands; // that may read it
    void *variable;       // NULL if this series lacks it
} settings[] = {
    {"time_zone", true, ON_TABLES WRITES "create_event alter_event ", NULL},
    {"div_precision_increment", false, ON_TABLES WRITES, NULL},
    {"default_week_format", false, ON_TABLES WRITES, NULL},
    {"default_regex_flags", true, ON_TABLES WRITES, NULL},
    {"default_storage_engine", true, ON_TABLES, NULL},
    {"enforce_storage_engine", true, ON_TABLES, NULL},
    {"alter_algorithm", true, ON_TABLES, NULL},
    {"system_versioning_alter_history", true, ON_TABLES, NULL},
    {"innodb_strict_mode", false, ON_TABLES, NULL},
    {"innodb_compression_default", false, ON_TABLES, NULL},
    {"innodb_default_encryption_key_id", false, ON_TABLES, NULL},
    {"innodb_ft_enable_stopword", false, ON_TABLES, NULL},
    {"sql_safe_updates", false, WRITES, NULL},
    {"old_passwords", false, WRITES "create_user alter_user grant grant_role set_option ", NULL},
};
enum { SETTINGS = sizeof settings / sizeof settings[0] };

static void find_variables(void) {
    for (int i = 0; i < SETTINGS; i++) {
        settings[i].variable = mariadb_variable(settings[i].name);
    }
}

static void know_variables(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, find_variables);
}

// The values are numbers and names. Only enforce_storage_engine can be NULL, which the server shows as no text.
static void read_literal(const struct setting *setting, void *session, char literal[VALUE_BYTES]) {
    if (!setting->is_text) {
        snprintf(literal, VALUE_BYTES, "%lld", mariadb_number_of(setting->variable, session, SCOPE_SESSION));
        return;
    }
    const char *text = mariadb_text_of(setting->variable, session, SCOPE_SESSION);
    if (!*text) {
        snprintf(literal, VALUE_BYTES, "%s", strcmp(setting->name, "enforce_storage_engine") == 0 ? "NULL" : "0");
    } else {
        snprintf(literal, VALUE_BYTES, INTRODUCER "'%.*s'", (int)strcspn(text, "'\\"), text);
    }
}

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

static bool is_completed(const struct statement *whole) {
    return whole->length >= strlen(PREFIX) && memcmp(whole->text, PREFIX, strlen(PREFIX)) == 0;
}

// Of two SET STATEMENT the server takes only the inner one. So an applier of an earlier release obeys the client's, as it always has.
bool completion_add(void *session, const struct query_event *found, const struct text *notes, struct text *events) {
    know_variables();
    struct query_changes changes = {.text.failed = notes->failed};
    // Appliers trust the notes in the first prefix, so that must not be one which the client has typed.
    const bool needs_prefix = notes->length > 0 || is_completed(&found->whole);
    for (int i = 0; i < SETTINGS; i++) {
        const bool carries_notes = needs_prefix && strcmp(settings[i].name, "div_precision_increment") == 0; // no list is empty
        if (settings[i].variable && (carries_notes || mariadb_runs(session, settings[i].commands))) {
            char literal[VALUE_BYTES];
            read_literal(&settings[i], session, literal);
            text_format(&changes.text, "%s %s=%s", changes.text.length ? "," : PREFIX, settings[i].name, literal);
        }
    }
    if (notes->length > 0 && !notes->failed) {
        text_format(&changes.text, NOTES "%s */", notes->at);
    }
    text_format(&changes.text, "%s", changes.text.length ? " FOR " : "");
    lock_timeouts_add_without(&found->whole, &changes.text);
    if (!*found->query.user && mariadb_runs(session, ON_ACCOUNTS) && statement_has(&found->body, "CURRENT_USER ")) {
        add_invoker(session, &changes.first_settings);
    }
    const uint32_t microseconds = FIELD_MICROSECONDS | (uint32_t)(mariadb.start_time(session) % 1000000) << CHAR_BIT;
    text_add(&changes.last_settings, &microseconds, sizeof microseconds);
    return query_event_rewrite(found, &changes, events);
}

const char *completion_find_note(const struct query_event *found, const char *name) {
    const struct statement *whole = &found->whole;
    const char *end = is_completed(whole) ? memmem(whole->text, whole->length, " FOR ", strlen(" FOR ")) : NULL;
    char wanted[VALUE_BYTES];
    const size_t length = (size_t)snprintf(wanted, sizeof wanted, " %s=", name);
    const char *note = end ? memmem(whole->text, (size_t)(end - whole->text), wanted, length) : NULL;
    return note ? note + length : NULL;
}

// With a zone or an engine that this node lacks, the statement would fail here alone.
static bool is_available(struct token variable, struct token literal) {
    char name[VALUE_BYTES];
    const size_t skipped = literal.kind == TOKEN_QUOTED && *literal.at == '_' ? strlen(INTRODUCER) : 0;
    const struct token bare = token_unquoted((struct token){literal.kind, literal.at + skipped, literal.length - skipped});
    snprintf(name, sizeof name, "%.*s", (int)bare.length, bare.at);
    const struct object_name named = {"", name};
    if (token_is(variable, "time_zone ") && !strchr("+-", *name) && strcmp(name, "SYSTEM") != 0) {
        return catalog_ask(named, "SELECT CONVERT_TZ('2000-01-01', '+00:00', %n) IS NOT NULL") != 0;
    }
    if (token_is(variable, "default_storage_engine enforce_storage_engine ") && !token_is(bare, "NULL InnoDB Aria MyISAM MEMORY ")) {
        return catalog_ask(named, "SELECT COUNT(*) FROM information_schema.engines WHERE engine = %n AND support <> 'NO'") != 0;
    }
    return true;
}

static bool is_needed(void *session, struct token name, struct token literal) {
    for (int i = 0; i < SETTINGS; i++) {
        if (settings[i].variable && token_spells(name, settings[i].name)) {
            char own[VALUE_BYTES];
            read_literal(&settings[i], session, own);
            const bool differs = strlen(own) != literal.length || memcmp(own, literal.at, literal.length) != 0;
            return differs && is_available(name, literal);
        }
    }
    return false;
}

// With its introducer.
static struct token literal_behind(struct lexer lexer) {
    lexer_advance(&lexer);
    const struct token string = lexer_peek(lexer);
    if (token_is(lexer.token, INTRODUCER " ") && string.kind == TOKEN_QUOTED && string.at == lexer.at) {
        return (struct token){TOKEN_QUOTED, lexer.token.at, lexer.token.length + string.length};
    }
    return lexer.token;
}

bool completion_reduce(void *session, const struct query_event *found, struct text *events) {
    const struct statement *whole = &found->whole;
    if (!is_completed(whole)) {
        return false;
    }
    know_variables();
    struct text needed = {0};
    struct lexer lexer = lexer_begin(whole);
    while (lexer_advance(&lexer) && !token_is(lexer.token, "FOR ")) {
        const struct token literal = literal_behind(lexer);
        if (token_is(lexer.token, "= ") && is_needed(session, lexer.before, literal)) {
            text_format(&needed, "%s %.*s=%.*s", needed.length ? "," : "", (int)lexer.before.length, lexer.before.at, (int)literal.length,
                        literal.at);
        }
    }
    const char *rest = lexer.at + (lexer.at < lexer.end); // behind FOR and its blank
    struct query_changes changes = {.text.failed = needed.failed};
    if (needed.length > 0 && !needed.failed) {
        // The list goes into the client's innermost SET STATEMENT, if there is one.
        const char *list = NULL;
        while (lexer_advance(&lexer) && lexer.at <= found->body.text) {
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
    text_add(&changes.text, rest, (size_t)(lexer.end - rest));
    return query_event_rewrite(found, &changes, events);
}

void completion_remove_filter(const struct query_event *found) {
    void *filter = mariadb.filter_of(&(struct server_string){"wsrep", strlen("wsrep")});
    if (filter && !mariadb.passes(filter, found->query.database)) {
        mariadb.set_wanted_databases(filter, "");
        mariadb.set_ignored_databases(filter, "");
    }
}
