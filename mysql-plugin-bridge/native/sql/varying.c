// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "varying.h"

static bool calls(const struct lexer *lexer, const char *functions) {
    return token_is(token_unquoted(lexer->token), functions) && token_is(lexer_peek(*lexer), "( ");
}

bool varying_is_called_in_generator(const struct lexer *lexer) {
    return calls(lexer, "PS_CURRENT_THREAD_ID PS_THREAD_ID VALIDATE_PASSWORD_STRENGTH WAIT_FOR_EXECUTED_GTID_SET ");
}

bool varying_is_made_equal(const struct lexer *lexer) {
    return calls(lexer, "RAND RANDOM_BYTES SYS_GUID UUID UUID_SHORT UUID_V4 UUID_V7 USER ") || token_is(lexer->token, "CURRENT_USER ");
}

bool varying_is_next_value(const struct lexer *lexer) {
    return calls(lexer, "NEXTVAL ") || (token_is(lexer->before, "NEXT ") && token_is(lexer->token, "VALUE ")) ||
           (token_is(lexer->before, ". ") && token_is(lexer->token, "NEXTVAL "));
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

// A schedule has no columns, so a name in the place of a value is a variable of the stored program that runs the statement.
static bool is_variable_of_program(const struct lexer *lexer) {
    const struct token next = lexer_peek(*lexer);
    const bool is_number = lexer->token.kind == TOKEN_WORD && *lexer->token.at >= '0' && *lexer->token.at <= '9';
    const bool is_name = lexer->token.kind == TOKEN_WORD || (lexer->token.kind == TOKEN_QUOTED && *lexer->token.at == '`');
    const bool is_unit = token_is(lexer->before, "( ") && token_is(next, ", FROM ") &&
                         token_is(lexer->token, "MICROSECOND SECOND MINUTE HOUR DAY WEEK MONTH QUARTER YEAR DATE TIME DATETIME ");
    return is_name && !is_number && !is_unit && token_is(lexer->before, "AT EVERY STARTS ENDS INTERVAL + - * / ( , ") &&
           !token_is(next, "( ") && (next.kind != TOKEN_QUOTED || *next.at == '`') &&
           !token_is(lexer->token, "INTERVAL CASE NOT NULL TRUE FALSE BINARY CURRENT_TIMESTAMP CURRENT_DATE CURRENT_TIME LOCALTIME "
                                   "LOCALTIMESTAMP UTC_TIMESTAMP UTC_DATE UTC_TIME ");
}

bool varying_is_in_schedule(const struct statement *statement) {
    bool is_in_schedule = false;
    for (struct lexer lexer = lexer_begin(statement); lexer_advance(&lexer) && !(is_in_schedule && token_is(lexer.token, "DO "));) {
        if (is_in_schedule && (varying_is_called(&lexer) || token_is(lexer.token, "@ ") || is_variable_of_program(&lexer))) {
            return true;
        }
        is_in_schedule |= token_is(lexer.before, "ON ") && token_is(lexer.token, "SCHEDULE ");
    }
    return false;
}
