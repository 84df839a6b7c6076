// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "rewriting.h"

#include "mysql/admission/strict.h"
#include "mysql/apply/annotation.h"
#include "mysql/statements/names.h"
#include "sql/account_ddl.h"
#include "sql/table_ddl.h"

#include <string.h>

static bool are_equal(struct bytes one, struct bytes other) {
    return one.length == other.length && memcmp(one.at, other.at, one.length) == 0;
}

static bool is_read_as_utf8(const struct query *query) {
    struct text converted = {0};
    const struct statement read = names_readable(query->text, server.charset(query->client_charset, 0), query->sql_mode, &converted);
    const bool is = are_equal(query->text, (struct bytes){(const uint8_t *)read.text, read.length});
    text_free(&converted);
    return is;
}

// Whether the logged text has bytes beyond ASCII that the client has not sent.
static bool has_new_letters(struct bytes logged, struct bytes sent) {
    const uint8_t *rest = sent.at;
    for (size_t i = 0; i < logged.length; i++) {
        if (logged.at[i] >= 0x80) {
            rest = memchr(rest, logged.at[i], (size_t)(sent.at + sent.length - rest));
            if (!rest) {
                return true;
            }
            rest++;
        }
    }
    return false;
}

static bool add_empty_passwords(THD *thread, struct bytes sent, uint64_t sql_mode, struct text *fields) {
    struct text converted = {0};
    const struct statement statement = names_readable(sent, server.client_charset(thread), sql_mode, &converted);
    bool ok = !converted.failed;
    if (account_ddl_empties_password(&statement)) {
        annotation_add(fields, "empty_passwords", "ON");
        ok &= !account_ddl_names_plugin_alone(&statement) ||
              strict_allows("The server would log the account with the empty password like the one that only gets a plugin, and the other "
                            "nodes would treat them alike. Alter each account by a statement of its own");
    }
    text_free(&converted);
    return ok;
}

// The server writes the definition as SHOW CREATE TABLE does under the session's sql_mode, but always escapes by backslashes.
static bool is_definition_whole(THD *thread, const struct statement *logged, const struct statement *sent) {
    if (server_flag(thread, VARIABLE_VERBOSE_DEFINITIONS)) {
        return strict_allows("The server would log this table with a ROW_FORMAT that it does not have here. Run SET "
                             "show_create_table_verbosity = OFF");
    }
    if (logged->sql_mode & MODE_ANSI && table_ddl_read(sent).has_options) {
        return strict_allows("Under sql_mode ANSI the server would log this table without its options, such as its character set. Take "
                             "ANSI out of sql_mode for this statement; ANSI_QUOTES may stay");
    }
    return !(logged->sql_mode & MODE_NO_BACKSLASH_ESCAPES) || !memchr(logged->text, '\\', logged->length) ||
           strict_allows("The server would log this table's strings with backslashes, which the other nodes would not read as escapes. "
                         "Take NO_BACKSLASH_ESCAPES out of sql_mode for this statement");
}

// The server's words are in UTF-8, although the event names the client's character set.
void rewriting_annotate(THD *thread, enum statement_kind kind, struct bytes event, struct text *fields) {
    const struct server_text text = server.query(thread);
    const struct bytes sent = {(const uint8_t *)text.at, text.length};
    if (!text.at) { // the commit is not that of a client's statement
        return;
    }
    if (kind == STATEMENT_EVENT && text.at[text.length] == ';') { // the origin keeps it in the body, but does not log it
        annotation_add(fields, "semicolon", "ON");
    }
    struct query logged;
    if (!binlog_read_query(event, &logged) || are_equal(logged.text, sent)) {
        return;
    }
    const struct statement statement = {(const char *)logged.text.at, logged.text.length, logged.sql_mode, server.version};
    if (kind == STATEMENT_ACCOUNT) {
        annotation_add(fields, "rewritten", "ON");
        fields->failed |= !add_empty_passwords(thread, sent, logged.sql_mode, fields);
    } else if (kind == STATEMENT_TABLE && statement_begins_with(&statement, "CREATE ")) {
        annotation_add(fields, "rewritten", "ON");
        const struct statement original = {text.at, text.length, logged.sql_mode, server.version};
        fields->failed |= !is_definition_whole(thread, &statement, &original);
    } else if (kind_has_body(kind) && !is_read_as_utf8(&logged) && has_new_letters(logged.text, sent)) {
        fields->failed |= !strict_allows("The server would log the definer or the name in UTF-8, and the rest of this statement in the "
                                         "client's character set, so the other nodes would read other names. Run SET NAMES utf8mb4");
    }
}
