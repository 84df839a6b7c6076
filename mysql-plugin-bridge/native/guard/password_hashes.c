// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "password_hashes.h"

#include "catalog.h"
#include "server.h"

#define HASHING_PLUGINS "mysql_native_password mysql_old_password ed25519 parsec caching_sha2_password "

static bool has_hash(const struct statement *statement, bool is_set_password) {
    struct token two_before = {0};
    for (struct lexer lexer = lexer_begin(statement); lexer_advance(&lexer); two_before = lexer.before) {
        const bool is_behind_plugin = token_is(lexer.before, "USING AS ") && token_is(token_unquoted(two_before), HASHING_PLUGINS);
        const bool is_its_place = is_set_password ? token_is(lexer.before, "= ") : is_behind_plugin || token_is(lexer.before, "PASSWORD ");
        if (is_its_place && lexer.token.kind == TOKEN_QUOTED && token_unquoted(lexer.token).length > 0) {
            return true;
        }
    }
    return false;
}

bool password_hashes_are_rejected(void *session, const struct statement *sent) {
    return mariadb_runs(session, "create_user alter_user grant grant_role set_option ") && !mariadb.is_replica(session) &&
           has_hash(sent, mariadb_runs(session, "set_option ")) && mariadb_is_on("strict_password_validation", session) &&
           catalog_ask((struct object_name){"", ""}, "SELECT COUNT(*) FROM information_schema.plugins "
                                                     "WHERE plugin_type = 'PASSWORD VALIDATION' AND plugin_status = 'ACTIVE'") > 0;
}
