// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "routine_grants.h"

#include "base/provider.h"
#include "catalog.h"
#include "definers.h"
#include "global_settings.h"
#include "mariadb/charsets.h"
#include "mariadb/local_query.h"
#include "node_facts.h"
#include "notes.h"
#include "server.h"
#include "sql/statement.h"

#include <stdio.h>
#include <string.h>

struct routine {
    const char *kind; // as GRANT and mysql.proc have it
    const void *handler;
    bool if_not_exists;
    char database[NAME_BYTES];
    char name[NAME_BYTES];
};

static _Thread_local struct routine created;
static _Thread_local struct text grant; // empty: the statement grants nothing

// The server has written the definer itself, and quotes it only with sql_quote_show_create. Any other statement gives no name.
static struct routine routine_of(const struct statement *statement, const char *current) {
    struct lexer lexer = lexer_begin(statement);
    while ((lexer.token.kind != TOKEN_WORD || token_is(lexer.token, "CREATE OR REPLACE DEFINER AGGREGATE ") ||
            token_is(lexer.before, "= @ ")) && lexer_advance(&lexer)) {
    }
    struct routine routine = {.kind = "PACKAGE", .handler = mariadb.packages};
    if (!token_is(lexer.token, "PROCEDURE FUNCTION PACKAGE ") || !lexer_advance(&lexer)) {
        return routine;
    }
    if (token_is(lexer.before, "PROCEDURE ")) {
        routine = (struct routine){.kind = "PROCEDURE", .handler = mariadb.procedures};
    } else if (token_is(lexer.before, "FUNCTION ")) {
        routine = (struct routine){.kind = "FUNCTION", .handler = mariadb.functions};
    } else if (token_is(lexer.token, "BODY ") && lexer_advance(&lexer)) {
        routine = (struct routine){.kind = "PACKAGE BODY", .handler = mariadb.package_bodies};
    }
    while (token_is(lexer.token, "IF NOT EXISTS ") && lexer_advance(&lexer)) {
        routine.if_not_exists = true;
    }
    struct text names = {0};
    const char *database = NULL;
    const char *name = NULL;
    statement_add_name(lexer, current, &names);
    if (names_next(&names, &database, &name)) {
        snprintf(routine.database, NAME_BYTES, "%s", database);
        snprintf(routine.name, NAME_BYTES, "%s", name);
    }
    text_free(&names);
    return routine;
}

static bool exists(const struct routine *routine) {
    char query[VALUE_BYTES];
    snprintf(query, sizeof query, "SELECT COUNT(*) FROM mysql.proc WHERE db = %%d AND name = %%n AND type = '%s'", routine->kind);
    return catalog_ask((struct object_name){routine->database, routine->name}, query) == 1;
}

static bool add_creator(void *session, const struct routine *routine, struct text *notes) {
    const struct server_string database = {routine->database, strlen(routine->database)};
    const struct server_string name = {routine->name, strlen(routine->name)};
    if (!mariadb.lacks_on_routine(session, PRIVILEGE_EXECUTE | PRIVILEGE_ALTER_ROUTINE, &database, &name, routine->handler, true)) {
        return false;
    }
    size_t length = 0;
    const char *part = mariadb.user(session, &length);
    notes_add_name(notes, "grantee", part, length);
    part = mariadb.host(session, &length);
    notes_add_name(notes, "grantee_host", part, length);
    return true;
}

// False also if there is no such account. Its roles do not count, since the server does not activate them for this.
static bool definer_lacks_privileges(struct object_name account, const char *database) {
    struct text query = {0};
    text_format(&query, "WITH a (user, host) AS (VALUES (%%d, %%n), ('PUBLIC', '')), "
                        "p AS (SELECT user, execute_priv, alter_routine_priv FROM a JOIN mysql.user USING (user, host) UNION ALL "
                        "SELECT user, execute_priv, alter_routine_priv FROM a JOIN mysql.db USING (user, host) WHERE ");
    text_hexadecimal(&query, database);
    text_format(&query, " COLLATE utf8mb4_bin LIKE db) "
                        "SELECT MAX(user = %%d) AND NOT (MAX(execute_priv = 'Y') AND MAX(alter_routine_priv = 'Y')) FROM p");
    const bool lacks = !query.failed && catalog_ask(account, query.at) == 1;
    text_free(&query);
    return lacks;
}

// A replica's thread has all privileges itself. The server judges the routine's definer instead.
static bool add_definer(const struct query_event *found, const struct routine *routine, struct text *notes) {
    struct text names = {0};
    struct object_name account = {0};
    const bool lacks = definers_read(&found->body, &names) && names_next(&names, &account.database, &account.name) &&
                       definer_lacks_privileges(account, routine->database);
    if (lacks) {
        notes_add_name(notes, "grantee", account.database, strlen(account.database));
        notes_add_name(notes, "grantee_host", account.name, strlen(account.name));
    }
    text_free(&names);
    return lacks;
}

const char *routine_grants_add_notes(void *session, const struct query_event *found, struct text *notes) {
    const struct routine routine = routine_of(&found->body, found->query.database);
    if (!global_settings_own_value("automatic_sp_privileges") ||
        !(mariadb.is_replica(session) ? add_definer(found, &routine, notes) : add_creator(session, &routine, notes))) {
        return NULL;
    }
    return routine.if_not_exists && node_facts_tell_of_first_release() && exists(&routine)
               ? "the routine exists, and a node of release 1.0.0 would give the account no privileges on it. Leave the statement out"
               : NULL;
}

void routine_grants_prepare(const struct query_event *found) {
    char user[NAME_BYTES];
    char host[NAME_BYTES];
    if (!notes_read_name(found, "grantee", user) || !notes_read_name(found, "grantee_host", host)) {
        return;
    }
    struct text converted = {0};
    const struct statement statement = charsets_to_utf8(found->body, found->query.client_charset, &converted);
    created = routine_of(&statement, found->query.database);
    text_free(&converted);
    if (statement_is_about(&found->body, "OR ") || created.if_not_exists || !exists(&created)) { // otherwise the statement will fail
        text_format(&grant, "GRANT EXECUTE, ALTER ROUTINE ON %s ", created.kind);
        text_quote(&grant, '`', created.database);
        text_format(&grant, ".");
        text_quote(&grant, '`', created.name);
        text_format(&grant, " TO ");
        text_quote(&grant, '`', user);
        text_format(&grant, "@");
        text_quote(&grant, '`', host);
    }
}

// As on the origin, no binary log gets this GRANT. Some series know packages only in that mode.
void routine_grants_give(const struct provider *p) {
    struct text error = {0};
    if (grant.length > 0 && !grant.failed && exists(&created) &&
        !local_query_after("SET NAMES utf8mb4, sql_mode = 'ORACLE,NO_AUTO_CREATE_USER'", grant.at, &error)) {
        provider_log(p, WSREP_LOG_WARN, "The creator of the routine %s.%s has no privileges on it on this node: %s", created.database,
                     created.name, error.length > 0 ? error.at : "no memory");
    }
    text_free(&error);
    text_free(&grant);
}
