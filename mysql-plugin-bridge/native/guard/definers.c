// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "definers.h"

#include "global_settings.h"
#include "server.h"
#include "sql/statement.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct account {
    struct server_string user, host;
};

static struct account account_of(void *session) {
    struct account account = {0};
    account.user.at = mariadb.user(session, &account.user.length);
    account.host.at = mariadb.host(session, &account.host.length);
    return account;
}

static bool is_same(struct server_string own, const char *text, size_t length) {
    return own.at && own.length == length && memcmp(own.at, text, length) == 0;
}

static bool spells(struct token token, struct server_string own) {
    const struct token bare = token_unquoted(token);
    return is_same(own, bare.at, bare.length);
}

// Stops at the account behind DEFINER =. False if the statement has none.
static bool find_definer(struct lexer *lexer) {
    while (lexer_advance(lexer) && !token_is(lexer->token, "VIEW TRIGGER EVENT ")) {
        if (token_is(lexer->before, "DEFINER ") && token_is(lexer->token, "= ")) {
            return lexer_advance(lexer);
        }
    }
    return false;
}

bool definers_read(const struct statement *sent, struct text *account) {
    struct lexer lexer = lexer_begin(sent);
    if (!find_definer(&lexer) || !token_is(lexer_peek(lexer), "@ ")) {
        return false;
    }
    token_add_name(lexer.token, account);
    lexer_advance(&lexer);
    token_add_name(lexer_peek(lexer), account);
    return !account->failed;
}

static bool names_other_definer(void *session, const struct statement *sent) {
    if (mariadb_runs(session, "create_role ")) { // the server takes the role's administrator for a definer
        return statement_has_pair(sent, "WITH ", "ADMIN ");
    }
    struct lexer lexer = lexer_begin(sent);
    if (!mariadb_runs(session, "create_view create_trigger create_event alter_event ") || !find_definer(&lexer)) {
        return false;
    }
    const struct account own = account_of(session);
    return !(spells(lexer.token, own.user) && lexer_advance(&lexer) && token_is(lexer.token, "@ ") && spells(lexer_peek(lexer), own.host));
}

bool definers_is_forbidden(void *session, const struct statement *sent) {
    struct muting muting;
    mariadb_mute(session, &muting);
    const bool is_forbidden = names_other_definer(session, sent) && mariadb.refuses_definer(session);
    mariadb_unmute(session);
    return is_forbidden;
}

// Of two characteristics that contradict each other the last one counts. No function's body has these words.
bool definers_function_needs_trust(const void *session, const struct statement *sent) {
    if (!mariadb_runs(session, "create_function ")) {
        return mariadb_runs(session, "alter_function "); // whether it is deterministic stands only in the catalog
    }
    bool is_deterministic = false;
    bool may_write = true;
    for (struct lexer lexer = lexer_begin(sent); lexer_advance(&lexer);) {
        if (token_is(lexer.token, "DETERMINISTIC ")) {
            is_deterministic = !token_is(lexer.before, "NOT ");
        } else if (token_is(lexer.token, "SQL ") && token_is(lexer.before, "NO READS CONTAINS MODIFIES ")) {
            may_write = token_is(lexer.before, "CONTAINS MODIFIES ");
        }
    }
    return !is_deterministic && may_write;
}

bool definers_function_lacks_trust(void *session, const struct statement *sent) {
    return mariadb_runs(session, "create_function ") && mariadb_is_on("log_bin", session) &&
           !global_settings_own_value(TRUST_IN_FUNCTIONS) &&
           (definers_function_needs_trust(session, sent) || mariadb.lacks_privilege(session, PRIVILEGE_SUPER, true));
}

// Whether this line of a view's file gives the field another value.
static bool differs(const char *line, const char *field, struct server_string usual) {
    return strncmp(line, field, strlen(field)) == 0 && !is_same(usual, line + strlen(field), strcspn(line + strlen(field), "\n"));
}

// The session has locked the view, so the catalog does not show it. Its file has a line NAME=VALUE for each attribute.
bool definers_is_forbidden_to_keep(void *session, struct object_name view) {
    const struct statement typed = mariadb_statement(session);
    struct lexer lexer = lexer_begin(&typed);
    if (find_definer(&lexer) || !mariadb.lacks_privilege(session, PRIVILEGE_SET_USER, true)) {
        return false;
    }
    char path[PATH_MAX];
    mariadb.file_of(path, sizeof path - 1, view.database, view.name, ".frm", 0);
    FILE *file = fopen(path, "re");
    if (!file) {
        return false;
    }
    const struct account own = account_of(session);
    bool is_other = false;
    char *line = NULL;
    for (size_t size = 0; getline(&line, &size, file) > 0;) {
        is_other |= differs(line, "definer_user=", own.user) || differs(line, "definer_host=", own.host);
    }
    free(line);
    fclose(file);
    return is_other;
}
