// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "touched.h"

#include "sql/statement.h"

#include <string.h>

static const struct {
    const char *words;
    enum object_kind kind;
} kinds[] = {{"TABLE TABLES INDEX SEQUENCE ", OBJECT_TABLE},
             {"VIEW ", OBJECT_VIEW},
             {"TRIGGER ", OBJECT_TRIGGER},
             {"PROCEDURE FUNCTION PACKAGE ", OBJECT_ROUTINE},
             {"EVENT ", OBJECT_EVENT},
             {"DATABASE SCHEMA ", OBJECT_DATABASE},
             {"USER ROLE ", OBJECT_ACCOUNT},
             {"SERVER TABLESPACE LIBRARY REFERENCE INSTANCE GROUP ", OBJECT_NONE}};

// From CREATE, ALTER, DROP or RENAME to the word that says of what. A definer may have such a word as its name.
static enum object_kind advance_to_kind(struct lexer *lexer) {
    while (lexer_advance(lexer)) {
        for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
            if (token_is(lexer->token, kinds[i].words) && !token_is(lexer->before, "= @ . ")) {
                return kinds[i].kind;
            }
        }
    }
    return OBJECT_NONE;
}

// From that word: the object, all objects of a DROP, and the new name of an event.
static void add_named(struct lexer lexer, const struct ddl_text *ddl, struct text *names) {
    const bool is_package = token_is(lexer.token, "PACKAGE ");
    const bool is_event = token_is(lexer.token, "EVENT ");
    const bool drops = statement_begins_with(&ddl->statement, "DROP ");
    while (lexer_advance(&lexer) && (token_is(lexer.token, "IF NOT EXISTS ") || (is_package && token_is(lexer.token, "BODY ")))) {
    }
    statement_add_name(lexer, ddl->database, names);
    while ((drops || is_event) && lexer_advance(&lexer) && !(is_event && token_is(lexer.token, "DO "))) {
        if (token_is(lexer.before, drops ? ", " : "TO ")) {
            statement_add_name(lexer, ddl->database, names);
        }
    }
}

static void add_string(struct token token, struct text *names) {
    if (token.kind == TOKEN_QUOTED && token.length == 2) {
        text_add(names, "", 1);
    } else {
        token_add_name(token, names);
    }
}

// A host without quotes may have dots. A name without a host is a role of MariaDB, or an account of any host.
static void add_account(struct lexer lexer, const struct ddl_text *ddl, struct text *names) {
    if (token_is(lexer.token, "CURRENT_USER ")) {
        names_add(names, ddl->user, ddl->host);
        return;
    }
    add_string(lexer.token, names);
    if (!lexer_advance(&lexer) || !token_is(lexer.token, "@ ") || !lexer_advance(&lexer)) {
        text_add(names, "%", sizeof "%");
        return;
    }
    struct token host = lexer.token;
    while (host.kind == TOKEN_WORD && lexer_advance(&lexer) && lexer.token.at == host.at + host.length && !token_is(lexer.token, ", ; ")) {
        host.length += lexer.token.length;
    }
    add_string(host, names);
}

// No password stands at such a place, and so none gets into a query or a message.
static void add_accounts(const struct ddl_text *ddl, struct text *names) {
    struct lexer lexer = lexer_begin(&ddl->statement);
    const char *openers = token_is(lexer.token, "GRANT ") ? "TO " : token_is(lexer.token, "REVOKE ") ? "FROM "
                          : token_is(lexer.token, "SET ") ? "FOR TO " : "USER ROLE EXISTS TO ";
    for (bool is_in_list = false; lexer_advance(&lexer);) {
        is_in_list |= token_is(lexer.before, openers);
        if (is_in_list && (token_is(lexer.before, openers) || token_is(lexer.before, ", ")) && lexer.token.kind != TOKEN_SIGN &&
            !token_is(lexer.token, "IF ")) {
            add_account(lexer, ddl, names);
        }
    }
}

void touched_add_proxied(const struct ddl_text *ddl, struct text *names) {
    struct lexer lexer = lexer_begin(&ddl->statement);
    if (token_is(lexer.token, "GRANT REVOKE ") && lexer_advance(&lexer) && token_is(lexer.token, "PROXY ") && lexer_advance(&lexer) &&
        token_is(lexer.token, "ON ") && lexer_advance(&lexer)) {
        add_account(lexer, ddl, names);
    }
}

static enum object_kind add_all(const struct ddl_text *ddl, struct text *names) {
    struct lexer lexer = lexer_begin(&ddl->statement);
    if (token_is(lexer.token, "GRANT REVOKE SET ")) {
        add_accounts(ddl, names);
        return OBJECT_ACCOUNT;
    }
    const enum object_kind kind = token_is(lexer.token, "CREATE ALTER DROP RENAME ") ? advance_to_kind(&lexer) : OBJECT_NONE;
    if (kind == OBJECT_ACCOUNT) {
        add_accounts(ddl, names);
    } else if (kind == OBJECT_DATABASE) {
        statement_add_database(&ddl->statement, ddl->database, names);
    } else if (kind == OBJECT_TABLE && !token_is(lexer.token, "SEQUENCE ")) {
        statement_add_tables(&ddl->statement, ddl->database, names);
    } else if (kind != OBJECT_NONE) {
        add_named(lexer, ddl, names);
    }
    return kind;
}

static bool has_name(const struct text *names, const char *database, const char *name) {
    for (const char *its_database = NULL, *its_name = NULL; names_next(names, &its_database, &its_name);) {
        if (strcmp(its_name, name) == 0 && strcmp(its_database, database) == 0) {
            return true;
        }
    }
    return false;
}

enum object_kind touched_objects(const struct ddl_text *ddl, struct text *names) {
    struct text found = {0};
    const enum object_kind kind = add_all(ddl, &found);
    for (const char *database = NULL, *name = NULL; names_next(&found, &database, &name);) {
        if (!has_name(names, database, name)) {
            names_add(names, database, name);
        }
    }
    names->failed |= found.failed;
    text_free(&found);
    return kind;
}

bool touched_table_is_altered(const struct statement *statement) {
    struct lexer lexer = lexer_begin(statement);
    return token_is(lexer.token, "ALTER ") && advance_to_kind(&lexer) == OBJECT_TABLE;
}
