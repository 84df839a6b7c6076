// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "rewriting.h"

#include "base/scheduler_role.h"
#include "copied_columns.h"
#include "mysql/admission/strict.h"
#include "mysql/apply/annotation.h"
#include "mysql/server/errand.h"
#include "mysql/statements/names.h"
#include "sql/account_ddl.h"
#include "sql/editing.h"
#include "sql/routine_ddl.h"
#include "sql/table_ddl.h"
#include "sql/template.h"

#include <endian.h>
#include <stdlib.h>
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

static struct statement with_text(struct statement statement, const struct text *text) {
    if (text->length > 0 && !text->failed) {
        statement.text = text->at;
        statement.length = text->length;
    }
    return statement;
}

// The server escapes by backslashes under any sql_mode. In an expression it may have doubled them when it opened the new table.
static bool add_without_escapes(const struct statement *logged, struct text *to) {
    struct statement escaped = *logged;
    escaped.sql_mode &= ~(uint64_t)MODE_NO_BACKSLASH_ESCAPES;
    struct edit edit = {logged, to, 0};
    int depth = 0;
    bool is_in_members = false;
    bool is_in_expression = false;
    for (struct lexer lexer = lexer_begin(&escaped); lexer_advance(&lexer);) {
        const struct token token = lexer.token;
        depth += token_is(token, "( ") - token_is(token, ") ");
        is_in_members = token_is(token, "( ") ? token_is(lexer.before, "ENUM SET ") : is_in_members;
        if (token.kind == TOKEN_QUOTED && *token.at == '\'' && memchr(token.at, '\\', token.length)) {
            struct text value = {0};
            edit_add_value(token, escaped.sql_mode, &value);
            edit_add_string(value.at, value.failed ? 0 : value.length, logged->sql_mode, edit_replace(&edit, token.at, token_end(token)));
            to->failed |= value.failed;
            text_free(&value);
            is_in_expression |= depth > 1 && !is_in_members;
        }
    }
    edit_finish(&edit);
    return !is_in_expression || strict_allows("The server would not log the strings in this table's expressions exactly. Take "
                                              "NO_BACKSLASH_ESCAPES out of sql_mode for this statement");
}

struct new_table {
    const char *database;
    const char *name;
    char *collation;
};

// The client has not committed the table yet.
static bool read_collation(struct sql *sql, void *context) {
    struct new_table *table = context;
    struct text query = {0};
    template_fill("SELECT table_collation FROM information_schema.tables WHERE table_schema = %d AND table_name = %n", table->database,
                  table->name, &query);
    table->collation = !query.failed && sql_run(sql, "SET transaction_isolation = 0") ? sql_value(sql, "%s", query.at) : NULL;
    text_free(&query);
    if (!sql_reset(sql)) {
        sql_close(sql);
    }
    return table->collation && *table->collation;
}

// From the parenthesis before the columns to the one behind them. A column that only inherits its collation is printed with that, but
// without its character set. Read again, it would have a collation of its own.
static void inherit_collations(struct lexer *lexer, struct edit *edit) {
    bool has_character_set = false;
    while (lexer_advance(lexer) && !token_is(lexer->token, ") ")) {
        has_character_set = token_is(lexer->token, "CHARACTER ") || (has_character_set && !token_is(lexer->token, ", "));
        if (token_is(lexer->token, "( ")) {
            lexer_pass_parentheses(lexer);
        } else if (token_is(lexer->before, "COLLATE ") && !has_character_set) {
            edit_replace(edit, lexer->before.at, token_end(lexer->token));
        }
    }
}

// The copy of a temporary table is logged without its collation.
static bool add_with_collation(const struct statement *logged, const struct statement *sent, const char *database, struct text *to) {
    struct text names = {0};
    names_of_ddl(STATEMENT_TABLE, sent, database, &names);
    struct new_table table = {0};
    const bool ok = names_next(&names, &table.database, &table.name) && errand_run(read_collation, &table);
    if (ok) {
        struct lexer lexer = at_first_parenthesis(logged);
        struct edit edit = {logged, to, 0};
        inherit_collations(&lexer, &edit);
        text_format(edit_replace(&edit, token_end(lexer.token), token_end(lexer.token)), " COLLATE=%s", table.collation);
        edit_finish(&edit);
    } else {
        server_raise(ER_ERROR_DURING_COMMIT, "Cannot read the collation of the new table, which the other nodes need");
    }
    free(table.collation);
    text_free(&names);
    return ok;
}

// The server names the tablespace that the table has got from innodb_file_per_table = 0. Read again, the table would be tied to that.
static void add_without_tablespace(const struct statement *logged, const struct statement *sent, struct text *to) {
    static const char clause[] = " /*!50100 TABLESPACE `innodb_system` */";
    struct lexer lexer = at_first_parenthesis(logged);
    lexer_pass_parentheses(&lexer);
    const char *begin = token_end(lexer.token);
    if ((size_t)(logged->text + logged->length - begin) >= strlen(clause) && memcmp(begin, clause, strlen(clause)) == 0 &&
        !statement_has(sent, "TABLESPACE ")) {
        struct edit edit = {logged, to, 0};
        edit_replace(&edit, begin, begin + strlen(clause));
        edit_finish(&edit);
    }
}

// The server writes the definition as SHOW CREATE TABLE does: see logged_definitions.h.
static bool correct_table(THD *thread, const struct texts *texts, const char *database, struct text *fields, struct text *corrected) {
    if (add_with_generated_key(texts, corrected)) {
        return true;
    }
    annotation_add(fields, "rewritten", "ON");
    struct text unescaped = {0};
    struct text untied = {0};
    struct text collated = {0};
    bool ok = !(texts->logged.sql_mode & MODE_NO_BACKSLASH_ESCAPES) || add_without_escapes(&texts->logged, &unescaped);
    struct statement logged = with_text(texts->logged, &unescaped);
    add_without_tablespace(&logged, &texts->readable, &untied);
    logged = with_text(logged, &untied);
    ok = ok && (!table_ddl_read(&texts->readable).copies || add_with_collation(&logged, &texts->readable, database, &collated));
    logged = with_text(logged, &collated);
    ok = ok && copied_columns_add_exact(thread, &logged, &texts->readable, database, corrected);
    if (corrected->length == 0 && logged.text != texts->logged.text) {
        text_add(corrected, logged.text, logged.length);
    }
    corrected->failed |= unescaped.failed || untied.failed || collated.failed;
    text_free(&collated);
    text_free(&untied);
    text_free(&unescaped);
    return ok;
}

// Whether the server has written the token at which the lexer stands, or has taken it from the client's text.
static bool is_in_head(const struct lexer *lexer, enum statement_kind kind, struct token object) {
    if (lexer->token.at < object.at) {
        return true;
    }
    return kind == STATEMENT_VIEW ? !token_is(lexer->token, "AS ") : kind == STATEMENT_NEW_ROUTINE && !token_is(lexer->token, "( ");
}

// The server writes the definer and the names before a body in UTF-8, although the event names the client's character set.
static bool add_in_one_charset(enum statement_kind kind, const struct statement *logged, const CHARSET *charset, struct text *to) {
    const struct token object = statement_object(logged);
    struct edit edit = {logged, to, 0};
    unsigned errors = 0;
    for (struct lexer lexer = lexer_begin(logged); !errors && lexer_advance(&lexer) && is_in_head(&lexer, kind, object);) {
        char name[4 * NAME_BYTES];
        const size_t length =
            server.convert(name, sizeof name, charset, lexer.token.at, lexer.token.length, server.charset(COLLATION_UTF8MB4, 0), &errors);
        text_add(edit_replace(&edit, lexer.token.at, token_end(lexer.token)), name, length);
    }
    edit_finish(&edit);
    return !errors || strict_allows("The client's character set lacks a letter of the definer or the name, so the other nodes would read "
                                    "other names. Run SET NAMES utf8mb4");
}

static bool correct_program(enum statement_kind kind, const struct texts *texts, struct query query, struct text *corrected) {
    struct text with_strings = {0};
    if (kind == STATEMENT_NEW_ROUTINE && !token_is(statement_object(&texts->logged), "LIBRARY ")) {
        routine_ddl_add_with_sent_strings(&texts->logged, &texts->sent, &with_strings);
    }
    const struct statement logged = with_text(texts->logged, &with_strings);
    query.text = (struct bytes){(const uint8_t *)logged.text, logged.length};
    const bool has_head = statement_begins_with(&logged, kind == STATEMENT_VIEW ? "CREATE ALTER " : "CREATE ");
    bool ok = true;
    if (has_head && !is_read_as_utf8(&query)) {
        ok = add_in_one_charset(kind, &logged, server.charset(query.client_charset, 0), corrected);
    } else if (with_strings.length > 0) {
        text_add(corrected, logged.text, logged.length);
    }
    corrected->failed |= with_strings.failed;
    text_free(&with_strings);
    return ok;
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
