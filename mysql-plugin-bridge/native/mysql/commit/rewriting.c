// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "rewriting.h"

#include "base/scheduler_role.h"
#include "copied_columns.h"
#include "mysql/admission/strict.h"
#include "mysql/apply/annotation.h"
#include "mysql/statements/names.h"
#include "sql/account_ddl.h"
#include "sql/editing.h"
#include "sql/routine_ddl.h"
#include "sql/table_ddl.h"

#include <endian.h>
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

// The two forms of a statement.
struct texts {
    struct statement logged;
    struct statement sent;     // in the client's character set
    struct statement readable; // the same in UTF-8
};

static bool add_empty_passwords(const struct statement *sent, struct text *fields) {
    if (!account_ddl_empties_password(sent)) {
        return true;
    }
    annotation_add(fields, "empty_passwords", "ON");
    return !account_ddl_names_plugin_alone(sent) ||
           strict_allows("The server would log the account with the empty password like the one that only gets a plugin, and the other "
                         "nodes would treat them alike. Alter each account by a statement of its own");
}

static bool correct_account(const struct texts *texts, struct text *fields, struct text *corrected) {
    annotation_add(fields, "rewritten", "ON");
    if (!account_ddl_add_with_escaped_names(&texts->logged, &texts->sent, corrected)) {
        return strict_allows("The server logs the names in REQUIRE without escapes, and Carillon cannot read them in this client's "
                             "character set. Run SET NAMES utf8mb4");
    }
    if (corrected->length > 0) {
        strict_warn("MySQL writes the names in REQUIRE to its binary log without escapes. All nodes get them right, but a replica that "
                    "reads a node's binary log may stop at this statement, or store other names");
    } else {
        account_ddl_add_with_column_privileges(&texts->logged, &texts->readable, corrected);
    }
    return add_empty_passwords(&texts->readable, fields);
}

static struct lexer at_first_parenthesis(const struct statement *statement) {
    struct lexer lexer = lexer_begin(statement);
    while (lexer_advance(&lexer) && !token_is(lexer.token, "( ")) {
    }
    return lexer;
}

// The client's own text says all but the key that the server has generated. In some character sets a name can look as if it had a quote,
// so the lexer reads UTF-8. A parenthesis is the same byte in all of them, and is never a part of another character.
static bool add_with_generated_key(const struct texts *texts, struct text *corrected) {
    const struct table_ddl ddl = table_ddl_read(&texts->readable);
    const struct token opening = at_first_parenthesis(&texts->readable).token;
    if (!ddl.creates || ddl.selects || ddl.copies || opening.kind == TOKEN_END ||
        !token_spells(lexer_peek(at_first_parenthesis(&texts->logged)), "my_row_id")) {
        return false;
    }
    const char *behind = texts->sent.text;
    for (const char *at = texts->readable.text; behind && at <= opening.at; at++) {
        if (*at == '(') {
            behind = memchr(behind, '(', (size_t)(texts->sent.text + texts->sent.length - behind));
            behind = behind ? behind + 1 : NULL;
        }
    }
    if (behind) {
        struct edit edit = {&texts->sent, corrected, 0};
        text_format(edit_replace(&edit, behind, behind),
                    "`my_row_id` bigint unsigned NOT NULL AUTO_INCREMENT INVISIBLE, PRIMARY KEY (`my_row_id`), ");
        edit_finish(&edit);
    }
    return behind != NULL;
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

static bool correct_table(THD *thread, const struct texts *texts, const char *database, struct text *fields, struct text *corrected) {
    if (add_with_generated_key(texts, corrected)) {
        return true;
    }
    annotation_add(fields, "rewritten", "ON");
    return is_definition_whole(thread, &texts->logged, &texts->readable) &&
           copied_columns_add_exact(thread, &texts->logged, &texts->readable, database, corrected);
}

// The server's words are in UTF-8, although the event names the client's character set.
static bool correct_program(enum statement_kind kind, const struct texts *texts, struct query query, struct text *corrected) {
    if (kind == STATEMENT_NEW_ROUTINE && !token_is(statement_object(&texts->logged), "LIBRARY ")) {
        routine_ddl_add_with_sent_strings(&texts->logged, &texts->sent, corrected);
    }
    if (corrected->length > 0) {
        query.text = (struct bytes){(const uint8_t *)corrected->at, corrected->length};
    }
    const struct statement logged = {.text = (const char *)query.text.at, .length = query.text.length};
    return is_read_as_utf8(&query) || !statement_has_new_letters(&logged, &texts->sent) ||
           strict_allows("The server would log the definer or the name in UTF-8, and the rest of this statement in the client's character "
                         "set, so the other nodes would read other names. Run SET NAMES utf8mb4");
}

// The text is the last part of the event.
static void add_event_with(struct bytes event, const struct query *query, const struct text *text, struct text *to) {
    const size_t head = (size_t)(query->text.at - event.at);
    const uint32_t length = htole32((uint32_t)(head + text->length));
    text_add(to, event.at, head);
    text_add(to, text->at, text->length);
    to->failed |= text->failed;
    if (!to->failed) {
        memcpy(to->at + EVENT_LENGTH_OFFSET, &length, sizeof length);
    }
}

void rewriting_correct(THD *thread, enum statement_kind kind, struct bytes event, struct text *fields, struct text *corrected_event) {
    const struct server_text text = server.query(thread);
    const struct bytes sent = {(const uint8_t *)text.at, text.length};
    if (!text.at) { // the commit is not that of a client's statement
        return;
    }
    if (kind == STATEMENT_EVENT && text.at[text.length] == ';') { // the origin keeps it in the body, but does not log it
        annotation_add(fields, "semicolon", "ON");
    }
    if (kind == STATEMENT_EVENT && scheduler_role.is_shared && !server.is_replica_thread(thread)) { // a source's events stay off
        annotation_add(fields, "event_status", "shared");
    }
    struct query query;
    if (!binlog_read_query(event, &query) || are_equal(query.text, sent)) {
        return;
    }
    struct text converted = {0};
    struct text corrected = {0};
    const struct texts texts = {.logged = {(const char *)query.text.at, query.text.length, query.sql_mode, server.version},
                                .sent = {text.at, text.length, query.sql_mode, server.version},
                                .readable = names_readable(sent, server.client_charset(thread), query.sql_mode, &converted)};
    bool ok = true;
    if (kind == STATEMENT_ACCOUNT) {
        ok = correct_account(&texts, fields, &corrected);
    } else if (kind == STATEMENT_TABLE && statement_begins_with(&texts.logged, "CREATE ")) {
        ok = correct_table(thread, &texts, query.database, fields, &corrected);
    } else if (kind_has_body(kind)) {
        ok = correct_program(kind, &texts, query, &corrected);
    }
    if (corrected.length > 0 || corrected.failed) {
        add_event_with(event, &query, &corrected, corrected_event);
    }
    fields->failed |= !ok || converted.failed || corrected_event->failed;
    text_free(&converted);
    text_free(&corrected);
}
