// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "upgrade.h"

#include "base/provider.h"
#include "mysql/apply/annotation.h"
#include "mysql/commit/dependence.h"
#include "mysql/node/node.h"
#include "mysql/server/errand.h"
#include "mysql/server/errors.h"
#include "mysql/server/settings.h"
#include "sql/statement.h"
#include "strict.h"
#include "write_set/mixed.h"

#include <stdio.h>
#include <string.h>

enum { SHOWN_BYTES_MAX = 64 };

struct version_range upgrade_versions(void) {
    const struct provider *p = node_provider();
    const int oldest = p ? p->mixed->oldest_mysql : 0;
    const int newest = p ? p->mixed->newest_mysql : 0;
    return (struct version_range){oldest && oldest < server.version ? oldest : server.version,
                                  newest > server.version ? newest : server.version};
}

bool upgrade_add_version(struct text *fields) {
    const bool adds = settings.strict_mode == STRICT_ENFORCING;
    if (adds) {
        annotation_add_number(fields, "server_version", (uint64_t)server.version);
    }
    return adds;
}

static bool allows(struct version_range versions, struct token word, const char *what) {
    return strict_allows("The cluster has both MySQL %d.%d and %d.%d. %.*s %s; or wait until all nodes are upgraded",
                         versions.oldest / 10000, series_of(versions.oldest) % 100, versions.newest / 10000,
                         series_of(versions.newest) % 100, word.length < SHOWN_BYTES_MAX ? (int)word.length : SHOWN_BYTES_MAX, word.at,
                         what);
}

bool upgrade_allows_ddl(const struct statement *statement, const char *database) {
    const struct version_range versions = upgrade_versions();
    struct series_difference found;
    return !series_find_difference(statement, database, versions, &found) || allows(versions, found.word, found.what);
}

struct search {
    const struct statement *statement;
    struct token found;
};

// Whatever its host is. An account that the statement gives another plugin is no obstacle.
static void on_native_account(void *context, const char *const *fields) {
    struct search *search = context;
    for (struct lexer lexer = lexer_begin(search->statement); lexer_advance(&lexer);) {
        const bool is_named = *fields[0] ? token_spells(lexer.token, fields[0]) && !token_is(lexer.before, "@ . ON BY ")
                                         : lexer.token.kind == TOKEN_QUOTED && lexer.token.length == 2;
        if (!is_named && !token_is(lexer.token, "CURRENT_USER ")) {
            continue;
        }
        struct lexer behind = lexer;
        while (lexer_advance(&behind) && !token_is(behind.token, "IDENTIFIED , ")) {
        }
        if (!token_is(behind.token, "IDENTIFIED ") || !token_is(lexer_peek(behind), "WITH ")) {
            search->found = lexer.token;
        }
    }
}

// A server that lacks an account's plugin can still rename and drop the account, but neither alter it nor change its privileges.
bool upgrade_allows_accounts(const struct statement *statement) {
    const struct version_range versions = upgrade_versions();
    if (!series_differ(versions) || !statement_begins_with(statement, "ALTER GRANT REVOKE ")) {
        return true;
    }
    struct search search = {.statement = statement};
    if (!errand_read_table(on_native_account, &search, "user", "mysql.user", "plugin = 'mysql_native_password'")) {
        return false;
    }
    return search.found.kind == TOKEN_END ||
           allows(versions, search.found, "has the plugin mysql_native_password, which the newer one may lack. Give the account "
                  "caching_sha2_password first");
}

bool upgrade_allows_expressions(const char *database, const char *table, const struct text *changed_words) {
    if (changed_words->length == 0) {
        return true;
    }
    const struct version_range versions = upgrade_versions();
    struct series_difference found;
    if (!series_find_changed_word(changed_words->at, versions, &found)) {
        return true;
    }
    char what[256];
    snprintf(what, sizeof what, "in an expression of %.64s.%.64s may give other values in each of them. Leave this table alone", database,
             table);
    return allows(versions, found.word, what);
}

struct inquiry {
    const char *database;
    const char *table;
    struct text changed_words;
};

static bool inquire(struct sql *sql, void *context) {
    struct inquiry *inquiry = context;
    return dependence_add_changed_words(sql, inquiry->database, inquiry->table, &inquiry->changed_words);
}

bool upgrade_allows_rebuild(const struct statement *statement, const char *database) {
    const bool may_rebuild = statement_begins_with(statement, "ALTER OPTIMIZE ") || statement_is_about(statement, "INDEX UNIQUE FULLTEXT ");
    if (!may_rebuild || !series_differ(upgrade_versions())) {
        return true;
    }
    struct text tables = {0};
    statement_add_tables(statement, database, &tables);
    bool ok = true;
    for (struct inquiry inquiry = {0}; ok && names_next(&tables, &inquiry.database, &inquiry.table);) {
        ok = errand_run(inquire, &inquiry);
        if (!ok) {
            error_not_ready();
        }
        ok = ok && upgrade_allows_expressions(inquiry.database, inquiry.table, &inquiry.changed_words);
        text_free(&inquiry.changed_words);
    }
    text_free(&tables);
    return ok;
}

bool upgrade_allows_rows(const char *database, const char *table) {
    if (strcmp(database, "mysql") != 0 || strncmp(table, "time_zone", strlen("time_zone")) == 0) {
        return true;
    }
    const struct version_range versions = upgrade_versions();
    return !series_differ(versions) ||
           allows(versions, (struct token){TOKEN_WORD, table, strlen(table)}, "is a system table, whose rows may differ between them. Use "
                  "statements such as GRANT");
}
