// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "late_privileges.h"

#include "catalog.h"
#include "mariadb/server_locks.h"
#include "server.h"
#include "sql/statement.h"

#include <stdio.h>
#include <string.h>

enum { MODE_NO_AUTO_CREATE_USER = 1 << 28 };

#define DENIED "access denied. "
#define ACCOUNT_OPTIONS                                                                                                                    \
    "REQUIRE MAX_QUERIES_PER_HOUR MAX_UPDATES_PER_HOUR MAX_CONNECTIONS_PER_HOUR MAX_USER_CONNECTIONS MAX_STATEMENT_TIME "
#define HOST_SIGNS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._$"

struct caller {
    const struct proposal *proposal;
    char user[NAME_BYTES];
    char host[NAME_BYTES];
    bool has_caught_up;
};

// The account may have just got its role or privilege on another node.
static long ask(struct caller *caller, struct object_name object, struct text *query) {
    if (!caller->has_caught_up) {
        caller->proposal->catch_up(caller->proposal->provider);
        caller->has_caught_up = true;
    }
    const long answer = query->failed ? CATALOG_UNKNOWN : catalog_ask(object, query->at);
    text_free(query);
    return answer;
}

// Begins a query in which `granted` has the roles of that account or role, and the roles of those roles.
static void add_granted_roles(const char *user, const char *host, struct text *query) {
    text_format(query, "WITH RECURSIVE granted AS (SELECT role, admin_option FROM mysql.roles_mapping WHERE user = ");
    text_hexadecimal(query, user);
    text_format(query, " AND host = ");
    text_hexadecimal(query, host);
    text_format(query, " UNION SELECT m.role, m.admin_option FROM mysql.roles_mapping m "
                       "JOIN granted g ON m.user = g.role AND m.host = '') ");
}

static bool has_on_database(const struct caller *caller, unsigned privilege, const char *database) {
    return !mariadb.lacks_on_database(caller->proposal->session, privilege, database, NULL, NULL, true, true);
}

// `privilege` is a name in the tables of grants. With a `column` it asks for that, and otherwise for the whole table.
static bool is_granted(struct caller *caller, const char *privilege, struct object_name table, const char *column) {
    const char *role = mariadb_active_role(caller->proposal->session);
    struct text query = {0};
    add_granted_roles(role, "", &query);
    text_format(&query, "SELECT COUNT(*) FROM mysql.%s_priv WHERE FIND_IN_SET('%s', %s_priv) AND (db = %%d AND table_name = %%n OR "
                        "@@lower_case_table_names AND db = LOWER(%%d) AND table_name = LOWER(%%n)) AND ",
                column ? "columns" : "tables", privilege, column ? "column" : "table");
    if (column) {
        text_format(&query, "column_name COLLATE utf8mb3_general_ci = ");
        text_hexadecimal(&query, column);
        text_format(&query, " AND ");
    }
    text_format(&query, "(host = '' AND (user IN (SELECT role FROM granted) OR user IN ('PUBLIC', ");
    text_hexadecimal(&query, role);
    text_format(&query, ")) OR user = ");
    text_hexadecimal(&query, caller->user);
    text_format(&query, " AND ");
    text_hexadecimal(&query, caller->host);
    text_format(&query, " LIKE host)");
    return ask(caller, table, &query) > 0;
}

#define HAS_ON_TABLE(caller, PRIVILEGE, table)                                                                                             \
    (has_on_database(caller, PRIVILEGE_##PRIVILEGE, (table).database) || is_granted(caller, #PRIVILEGE, table, NULL))

struct name {
    char database[NAME_BYTES];
    char name[NAME_BYTES];
};

static struct object_name read_name(struct lexer lexer, const char *current, struct name *place) {
    struct text names = {0};
    struct object_name found = {0};
    statement_add_name(lexer, current, &names);
    const bool is_read = names_next(&names, &found.database, &found.name);
    snprintf(place->database, NAME_BYTES, "%s", is_read ? found.database : "");
    snprintf(place->name, NAME_BYTES, "%s", is_read ? found.name : "");
    text_free(&names);
    return (struct object_name){place->database, place->name};
}

static bool may_grant_role(struct caller *caller, const struct statement *statement) {
    struct lexer lexer = lexer_begin(statement);
    lexer_advance(&lexer);
    if (token_is(lexer.token, "ADMIN ") && token_is(lexer_peek(lexer), "OPTION ")) {
        while (lexer_advance(&lexer) && !token_is(lexer.before, "FOR ")) {
        }
    }
    struct name role;
    struct text query = {0};
    add_granted_roles(caller->user, caller->host, &query);
    text_format(&query, "SELECT COUNT(*) FROM granted WHERE role = %%n AND admin_option = 'Y'");
    return ask(caller, read_name(lexer, "", &role), &query) > 0 && token_is(lexer_peek(lexer), "TO FROM ") &&
           !token_is(lexer.token, "CURRENT_ROLE ");
}

// The account at which the lexer stands, with its user in place of a database. The host is empty if the statement names none.
static struct object_name read_account(struct lexer lexer, struct name *place) {
    struct text names = {0};
    token_add_name(lexer.token, &names);
    if (lexer_advance(&lexer) && token_is(lexer.token, "@ ") && lexer_advance(&lexer)) {
        struct token host = lexer.token;
        while (host.kind == TOKEN_WORD && host.at + host.length < lexer.end && strchr(HOST_SIGNS, host.at[host.length])) {
            host.length++;
        }
        token_add_name(host, &names);
    }
    text_add(&names, "", 1);
    snprintf(place->database, NAME_BYTES, "%s", names.failed ? "" : names.at);
    snprintf(place->name, NAME_BYTES, "%s", names.failed ? "" : names.at + strlen(names.at) + 1);
    text_free(&names);
    return (struct object_name){place->database, place->name};
}

static bool has_password(struct lexer lexer) {
    while (lexer_advance(&lexer) && !token_is(lexer.token, ", IDENTIFIED ")) {
    }
    return token_is(lexer.token, "IDENTIFIED ");
}

// GRANT creates an account that does not exist, and changes the password and the options of one that does.
static const char *missing_for_grantees(struct caller *caller, const struct statement *statement) {
    const bool may_create = has_on_database(caller, PRIVILEGE_INSERT, "mysql") ||
                            (!*mariadb.creates_users_safely &&
                             !mariadb.lacks_privilege(caller->proposal->session, PRIVILEGE_CREATE_USER, true));
    const bool may_alter = has_on_database(caller, PRIVILEGE_UPDATE, "mysql");
    const bool has_options = statement_has(statement, ACCOUNT_OPTIONS);
    bool is_in_list = false;
    for (struct lexer lexer = lexer_begin(statement); !(may_create && may_alter) && lexer_advance(&lexer);) {
        is_in_list |= token_is(lexer.before, "TO ");
        if (!is_in_list || !token_is(lexer.before, "TO , ") || token_is(lexer.token, "CURRENT_USER ")) {
            continue;
        }
        const bool changes = has_options || has_password(lexer);
        // The first grant to PUBLIC creates that role, in any sql_mode.
        const bool is_public = token_spells(lexer.token, "PUBLIC") && !token_is(lexer_peek(lexer), "@ ");
        if (!changes && (may_create || (statement->sql_mode & MODE_NO_AUTO_CREATE_USER && !is_public))) {
            continue;
        }
        struct name place;
        const struct object_name account = is_public ? (struct object_name){"PUBLIC", ""} : read_account(lexer, &place);
        const bool is_caller = *caller->user && strcmp(account.database, caller->user) == 0 &&
                               strcasecmp(*account.name ? account.name : "%", caller->host) == 0;
        struct text query = {0};
        text_format(&query, "SELECT COUNT(*) FROM mysql.global_priv WHERE user = %%d AND "
                            "(host = LOWER(%%n) OR %%n = '' AND host = '%%%%')");
        const long found = ask(caller, account, &query);
        if (found <= 0 && !may_create) {
            return DENIED "This GRANT would create an account, which needs the privilege CREATE USER";
        }
        // An escape or another character set may hide an account from this query.
        const bool may_exist = found != 0 || strpbrk(account.database, "\\") || strpbrk(account.name, "\\") ||
                               !text_is_ascii(account.database);
        if (may_exist && changes && !may_alter && !is_caller) {
            return DENIED "To change another account by GRANT needs the privilege UPDATE on the database mysql";
        }
    }
    return NULL;
}

// The lexer stands at the privilege, which a list of columns may follow.
static bool has_on_columns(struct caller *caller, const char *privilege, struct lexer lexer, struct object_name table) {
    bool has = lexer_advance(&lexer) && token_is(lexer.token, "( ");
    while (has && lexer_advance(&lexer) && !token_is(lexer.token, ") ")) {
        struct name column;
        has = token_is(lexer.token, ", ") || is_granted(caller, privilege, table, read_name(lexer, "", &column).name);
    }
    return has;
}

// A privilege on any column of a table gets the account past the server's first check.
static bool has_what_it_grants(struct caller *caller, const struct statement *statement, const char *current) {
    static const struct {
        const char *name;
        unsigned bit;
    } of_columns[] = {{"SELECT", PRIVILEGE_SELECT}, {"INSERT", PRIVILEGE_INSERT}, {"UPDATE", PRIVILEGE_UPDATE},
                      {"REFERENCES", PRIVILEGE_REFERENCES}};
    struct lexer object = lexer_begin(statement);
    while (lexer_advance(&object) && (!token_is(object.before, "ON TABLE ") || token_is(object.token, "TABLE "))) {
    }
    struct name place;
    const struct object_name table = read_name(object, current, &place);
    if (!token_is_name(object.token) || strcmp(table.name, "*") == 0 ||
        statement_has_pair(statement, "ON ", "PROCEDURE FUNCTION PACKAGE ")) {
        return true;
    }
    bool has = true;
    for (struct lexer lexer = lexer_begin(statement); has && lexer_advance(&lexer) && !token_is(lexer.token, "ON ");) {
        for (size_t i = 0; has && i < sizeof of_columns / sizeof *of_columns; i++) {
            const char *name = of_columns[i].name;
            has = lexer.token.kind != TOKEN_WORD || !(token_spells(lexer.token, name) || token_is(lexer.token, "ALL ")) ||
                  has_on_database(caller, of_columns[i].bit, table.database) || is_granted(caller, name, table, NULL) ||
                  has_on_columns(caller, name, lexer, table);
        }
    }
    return has;
}

static bool may_refer_to(struct caller *caller, struct object_name parent) {
    return has_on_database(caller, PRIVILEGE_REFERENCES, parent.database) || HAS_ON_TABLE(caller, SELECT, parent) ||
           HAS_ON_TABLE(caller, INSERT, parent) || HAS_ON_TABLE(caller, UPDATE, parent) || HAS_ON_TABLE(caller, DELETE, parent) ||
           HAS_ON_TABLE(caller, REFERENCES, parent);
}

// Whether the lexer stands at the name that RENAME or CONVERT PARTITION gives.
static bool is_at_new_name(struct lexer lexer, struct token two_before) {
    return (token_is(lexer.before, "RENAME ") && !token_is(lexer.token, "TO AS = COLUMN INDEX KEY ")) ||
           (token_is(two_before, "RENAME ") && token_is(lexer.before, "TO AS = ")) ||
           (token_is(two_before, "TO ") && token_is(lexer.before, "TABLE "));
}

static const char *missing_for_alter(struct caller *caller, const struct statement *statement, const char *current) {
    struct text tables = {0};
    struct object_name altered = {0};
    statement_add_tables(statement, current, &tables);
    // For a parent without a database the server looks at the current one, although the foreign key will refer to the table's.
    const char *of_table = !*current && names_next(&tables, &altered.database, &altered.name) ? altered.database : current;
    const char *missing = NULL;
    struct token two_before = {0};
    for (struct lexer lexer = lexer_begin(statement); !missing && lexer_advance(&lexer); two_before = lexer.before) {
        struct name place;
        if (token_is(lexer.before, "REFERENCES ") && !token_is(two_before, ". ")) {
            const struct object_name parent = read_name(lexer, of_table, &place);
            missing = may_refer_to(caller, parent) ? NULL : DENIED "A foreign key needs a privilege on its parent";
        } else if (is_at_new_name(lexer, two_before)) {
            const struct object_name table = read_name(lexer, current, &place);
            missing = HAS_ON_TABLE(caller, CREATE, table) && HAS_ON_TABLE(caller, INSERT, table)
                          ? NULL : DENIED "The new name of a table needs the privileges CREATE and INSERT";
        }
    }
    text_free(&tables);
    return missing;
}

static bool may_rename_event(struct caller *caller, const struct statement *statement, const char *current) {
    struct token two_before = {0};
    for (struct lexer lexer = lexer_begin(statement); lexer_advance(&lexer) && !token_is(lexer.token, "DO "); two_before = lexer.before) {
        struct name place;
        if (token_is(two_before, "RENAME ") && token_is(lexer.before, "TO ")) {
            return has_on_database(caller, PRIVILEGE_EVENT, read_name(lexer, current, &place).database);
        }
    }
    return true;
}

static bool may_use_sequences(struct caller *caller, const struct statement *statement, const char *current) {
    bool may = true;
    struct token two_before = {0};
    struct token three_before = {0};
    for (struct lexer lexer = lexer_begin(statement); may && lexer_advance(&lexer); three_before = two_before, two_before = lexer.before) {
        const struct token function = token_is(lexer.before, "( ")                                         ? two_before
                                      : token_is(two_before, "VALUE ") && token_is(lexer.before, "FOR ") ? three_before
                                                                                                           : (struct token){0};
        if (token_is(function, "NEXTVAL SETVAL NEXT LASTVAL PREVIOUS ") && token_is_name(lexer.token) &&
            token_is(function, "NEXT PREVIOUS ") == token_is(lexer.before, "FOR ")) {
            struct name place;
            const struct object_name sequence = read_name(lexer, current, &place);
            may = HAS_ON_TABLE(caller, SELECT, sequence) &&
                  (token_is(function, "LASTVAL PREVIOUS ") || HAS_ON_TABLE(caller, INSERT, sequence));
        }
    }
    return may;
}

// The server also checks the defaults that the table has already, or gets from its model.
static bool may_keep_sequences(struct caller *caller, const struct statement *statement, const char *current) {
    const bool alters = mariadb_runs(caller->proposal->session, "alter_table ");
    struct text names = {0};
    struct text defaults = {0};
    struct object_name table = {0};
    (alters ? statement_add_tables : statement_add_model)(statement, current, &names);
    bool may = true;
    if (names_next(&names, &table.database, &table.name) &&
        (mariadb.lacks_privilege(caller->proposal->session, PRIVILEGE_SELECT, true) ||
         mariadb.lacks_privilege(caller->proposal->session, PRIVILEGE_INSERT, true)) &&
        catalog_read(table, "SELECT GROUP_CONCAT(column_default) FROM information_schema.columns WHERE table_schema = %d AND "
                            "table_name = %n AND column_default LIKE '%%val(`%%'", &defaults) && defaults.length > 0) {
        may = may_use_sequences(caller, &(struct statement){defaults.at, defaults.length, 0, VERSION_OF_MARIADB}, table.database);
    }
    text_free(&names);
    text_free(&defaults);
    return may;
}

static bool may_call(struct caller *caller, struct object_name function) {
    const struct server_string database = {function.database, strlen(function.database)};
    const struct server_string name = {function.name, strlen(function.name)};
    if (!mariadb.lacks_on_routine(caller->proposal->session, PRIVILEGE_EXECUTE, &database, &name, mariadb.functions, true)) {
        return true;
    }
    struct text query = {0};
    text_format(&query, "SELECT COUNT(*) FROM mysql.proc WHERE db = %%d AND name = %%n AND type = 'FUNCTION'");
    return ask(caller, function, &query) == 0;
}

// Any name in the statement may mean a column of that table, and an asterisk or NATURAL may mean all of them.
static bool may_read_named_columns(struct caller *caller, const struct statement *statement, struct object_name table) {
    const bool means_all = statement_has_pair(statement, "SELECT DISTINCT DISTINCTROW ALL STRAIGHT_JOIN , . ", "* ") ||
                           statement_has_pair(statement, "* ", "FROM , ") || statement_has(statement, "NATURAL ");
    struct text columns = {0};
    bool may = catalog_read(table, "SELECT GROUP_CONCAT(column_name SEPARATOR '\n') FROM information_schema.columns "
                                   "WHERE table_schema = %d AND table_name = %n", &columns) && columns.length > 0;
    for (char *rest = columns.at, *column; may && (column = strsep(&rest, "\n"));) {
        bool is_named = means_all || !text_is_ascii(column) || strpbrk(column, "`\"");
        for (struct lexer lexer = lexer_begin(statement); !is_named && lexer_advance(&lexer);) {
            is_named = token_spells(lexer.token, column);
        }
        may = !is_named || is_granted(caller, "SELECT", table, column);
    }
    text_free(&columns);
    return may;
}

// The session has a metadata lock on each table of the query, which tells their names from all others.
static const char *missing_for_view(struct caller *caller, const struct statement *statement, const char *current) {
    struct lexer lexer = lexer_begin(statement);
    while (lexer_advance(&lexer) && !token_is(lexer.token, "AS ")) {
    }
    while (lexer_advance(&lexer)) {
        if (!token_is_name(lexer.token) || token_is(lexer.before, ". AS ")) {
            continue;
        }
        struct name place;
        const struct object_name object = read_name(lexer, current, &place);
        struct lexer last = lexer;
        while (token_is(lexer_peek(last), ". ") && lexer_advance(&last)) {
            lexer_advance(&last);
        }
        if (server_holds_any_table_lock(object.database, object.name) && !HAS_ON_TABLE(caller, SELECT, object) &&
            !may_read_named_columns(caller, statement, object)) {
            return DENIED "A view needs the privilege SELECT on each column of its tables whose name it has";
        }
        if (*object.database && token_is(lexer_peek(last), "( ") && !may_call(caller, object)) {
            return DENIED "A view needs the privilege EXECUTE on its functions";
        }
    }
    return NULL;
}

static const char *missing_for_objects(struct caller *caller, const struct statement *statement, const char *current) {
    const void *session = caller->proposal->session;
    if ((mariadb_runs(session, "create_table alter_table create_view ") && !may_use_sequences(caller, statement, current)) ||
        (mariadb_runs(session, "create_table alter_table ") && !may_keep_sequences(caller, statement, current))) {
        return DENIED "A sequence needs the privilege SELECT, and its next value needs INSERT";
    }
    if (mariadb_runs(session, "alter_event ") && !may_rename_event(caller, statement, current)) {
        return DENIED "The new database of an event needs the privilege EVENT";
    }
    if (mariadb_runs(session, "alter_table ")) {
        return missing_for_alter(caller, statement, current);
    }
    return mariadb_runs(session, "create_view ") ? missing_for_view(caller, statement, current) : NULL;
}

const char *late_privileges_missing(const struct proposal *proposal) {
    struct caller caller = {.proposal = proposal};
    size_t length = 0;
    const char *part = mariadb.user(proposal->session, &length);
    snprintf(caller.user, NAME_BYTES, "%.*s", (int)length, part ? part : "");
    part = mariadb.host(proposal->session, &length);
    snprintf(caller.host, NAME_BYTES, "%.*s", (int)length, part ? part : "");
    // A replica's thread and the session of init_file have no account, and all privileges.
    if (mariadb.is_replica(proposal->session) || (!*caller.user && !*caller.host)) {
        return NULL;
    }
    const struct statement *statement = &proposal->event->body;
    if (mariadb_runs(proposal->session, "grant_role revoke_role ") && !may_grant_role(&caller, statement)) {
        return DENIED "The role does not exist, or this account lacks the ADMIN OPTION for it";
    }
    const char *current = proposal->event->query.database;
    if (mariadb_runs(proposal->session, "grant ") && !has_what_it_grants(&caller, statement, current)) {
        return DENIED "This account has the privilege only on other columns of that table";
    }
    return mariadb_runs(proposal->session, "grant grant_role ") ? missing_for_grantees(&caller, statement)
                                                                : missing_for_objects(&caller, statement, current);
}
