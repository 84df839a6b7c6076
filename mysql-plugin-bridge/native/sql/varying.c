// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "varying.h"

static bool calls(const struct lexer *lexer, const char *functions) {
    return token_is(token_unquoted(lexer->token), functions) && token_is(lexer_peek(*lexer), "( ");
}

bool varying_is_called_in_generator(const struct lexer *lexer) {
    return calls(lexer, "PS_CURRENT_THREAD_ID PS_THREAD_ID VALIDATE_PASSWORD_STRENGTH WAIT_FOR_EXECUTED_GTID_SET ");
}

// MariaDB also lets variables and sequences into a default. Some of its functions need no parentheses.
static bool varies_in_mariadb(const struct lexer *lexer) {
    return token_is(lexer->token, "@ CURRENT_ROLE CURRENT_USER ") ||
           (token_is(lexer->before, "NEXT PREVIOUS ") && token_is(lexer->token, "VALUE ")) ||
           (token_is(lexer->before, ". ") && token_is(lexer->token, "NEXTVAL CURRVAL ")) ||
           calls(lexer, "BINLOG_GTID_POS DES_ENCRYPT ENCRYPT IS_FREE_LOCK IS_USED_LOCK LAST_INSERT_ID LASTVAL LOAD_FILE NEXTVAL SETVAL "
                        "SYS_GUID UUID_V4 UUID_V7 ");
}

bool varying_is_called(const struct lexer *lexer) {
    return varying_is_called_in_generator(lexer) || (lexer->statement->server_version == VERSION_OF_MARIADB && varies_in_mariadb(lexer)) ||
           calls(lexer, "CONNECTION_ID CURRENT_ROLE CURRENT_USER DATABASE FOUND_ROWS ICU_VERSION RAND RANDOM_BYTES ROLES_GRAPHML ROW_COUNT "
                        "SCHEMA SESSION_USER SYSDATE SYSTEM_USER USER UUID UUID_SHORT VERSION ");
}

struct token varying_find(const struct statement *statement) {
    struct lexer lexer = lexer_begin(statement);
    // A table may have the name of a function, and a list of columns behind it.
    while (lexer_advance(&lexer) && (!varying_is_called(&lexer) || token_is(lexer.before, "INSERT REPLACE IGNORE INTO TABLE EXISTS KEY ") ||
                                     (token_is(lexer.before, ". ") && token_is(lexer_peek(lexer), "( ")))) {
    }
    return lexer.token;
}

bool varying_is_in_schedule(const struct statement *statement) {
    bool is_in_schedule = false;
    for (struct lexer lexer = lexer_begin(statement); lexer_advance(&lexer) && !(is_in_schedule && token_is(lexer.token, "DO "));) {
        if (is_in_schedule && (varying_is_called(&lexer) || token_is(lexer.token, "@ "))) {
            return true;
        }
        is_in_schedule |= token_is(lexer.before, "ON ") && token_is(lexer.token, "SCHEDULE ");
    }
    return false;
}
