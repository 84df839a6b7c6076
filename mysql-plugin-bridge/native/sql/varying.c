// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "varying.h"

static bool calls(const struct lexer *lexer, const char *functions) {
    return token_is(token_unquoted(lexer->token), functions) && token_is(lexer_peek(*lexer), "( ");
}

bool varying_is_called_in_generator(const struct lexer *lexer) {
    return calls(lexer, "PS_CURRENT_THREAD_ID PS_THREAD_ID VALIDATE_PASSWORD_STRENGTH WAIT_FOR_EXECUTED_GTID_SET ");
}

bool varying_is_called(const struct lexer *lexer) {
    return varying_is_called_in_generator(lexer) ||
           calls(lexer, "CONNECTION_ID CURRENT_ROLE CURRENT_USER DATABASE FOUND_ROWS ICU_VERSION RAND RANDOM_BYTES ROLES_GRAPHML ROW_COUNT "
                        "SCHEMA SESSION_USER SYSDATE SYSTEM_USER USER UUID UUID_SHORT VERSION ");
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
