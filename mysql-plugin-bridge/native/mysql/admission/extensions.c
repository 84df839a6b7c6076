// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "extensions.h"

#include "mysql/server/errand.h"
#include "sql/statement.h"
#include "strict.h"

#include <string.h>

#define ON_EVERY_NODE "Run SET wsrep_on=OFF and then this statement on every node"

static bool has_text(struct token token, const char *text) { return memmem(token.at, token.length, text, strlen(text)) != NULL; }

// These observe transactions, as this plugin does. To add or remove an observer the server waits for all running hooks and stops new ones,
// while this plugin's hooks wait for other sessions.
static bool changes_observers(const struct statement *statement) {
    for (struct lexer lexer = lexer_begin(statement); lexer_advance(&lexer);) {
        if (token_is(token_unquoted(lexer.token), "rpl_semi_sync_source rpl_semi_sync_master group_replication ")) {
            return true;
        }
    }
    return false;
}

// No write set needs a component of the error log, and appliers are exempt from a password policy.
static bool is_harmless(const struct statement *statement) {
    struct lexer lexer = lexer_begin(statement);
    lexer_advance(&lexer);
    if (token_is(lexer.token, "PLUGIN ")) {
        return token_spells(lexer_peek(lexer), "validate_password");
    }
    bool is = true;
    while (lexer_advance(&lexer) && !token_is(lexer.token, "SET ")) {
        is &= token_is(lexer.token, ", ; ") || has_text(lexer.token, "component_validate_password") ||
              has_text(lexer.token, "component_log_");
    }
    return is;
}

static void on_row(void *is_found, const char *const *fields) { *(bool *)is_found = *fields[0]; }

static bool drops_loadable_function(const struct statement *statement) {
    if (!statement_begins_with(statement, "DROP ") || !statement_is_about(statement, "FUNCTION ")) {
        return false;
    }
    struct text names = {0};
    statement_add_objects(statement, "", &names);
    const char *database = NULL;
    const char *function = NULL;
    bool is_found = false;
    if (names_next(&names, &database, &function) && !*database) {
        errand_select(on_row, &is_found, "SELECT udf_name FROM performance_schema.user_defined_functions WHERE udf_name = ? AND "
                      "udf_library IS NOT NULL", (const char *[]){function});
    }
    text_free(&names);
    return is_found;
}

static bool names_directory(const struct statement *statement) {
    for (struct lexer lexer = lexer_begin(statement); lexer_advance(&lexer);) {
        if (token_is(lexer.before, "DATAFILE ") && has_text(lexer.token, "/")) {
            return true;
        }
    }
    return false;
}

static bool allows_tablespace(const struct statement *statement) {
    if (statement_is_about(statement, "UNDO ")) {
        return strict_allows("An undo tablespace belongs to one server, and fills and empties at that server's pace. " ON_EVERY_NODE);
    }
    return !names_directory(statement) ||
           strict_allows("A node that lacks the directory of the DATAFILE would leave the cluster. Name the file alone; or give the "
                         "directory to all nodes, also in innodb_directories, and set wsrep_strict_mode=PERMISSIVE for this statement");
}

bool extensions_allow(enum statement_kind kind, const struct statement *statement, bool replicates) {
    if (kind == STATEMENT_EXTENSION && changes_observers(statement)) {
        return strict_allows("Installing or removing this plugin can make a running node hang. Name it in plugin_load_add in my.cnf, or "
                             "take it out there, and restart the server");
    }
    if (!replicates) {
        return true;
    }
    if (kind == STATEMENT_UNREPLICATED || (kind == STATEMENT_EXTENSION && is_harmless(statement))) {
        strict_warn("This statement acts on this server alone. Run it on every node");
        return true;
    }
    if (kind == STATEMENT_EXTENSION) {
        return strict_allows("Plugins and components are not replicated, and a node leaves the cluster if it lacks one that a later "
                             "statement needs. " ON_EVERY_NODE);
    }
    if (kind == STATEMENT_LOADABLE_FUNCTION || (kind == STATEMENT_ROUTINE && drops_loadable_function(statement))) {
        return strict_allows("The library of a loadable function is not replicated, and a node that lacks it would leave the cluster. "
                             ON_EVERY_NODE);
    }
    return kind != STATEMENT_TABLESPACE || allows_tablespace(statement);
}
