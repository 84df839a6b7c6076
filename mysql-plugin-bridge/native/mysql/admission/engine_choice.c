// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "engine_choice.h"

#include "mysql/server/errand.h"
#include "mysql/server/errors.h"
#include "mysql/server/settings.h"
#include "mysql/statements/names.h"
#include "other_engines.h"
#include "sql/editing.h"
#include "sql/statement.h"
#include "sql/table_ddl.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// The text must keep its length, since the server has noted where the client's further statements are. So this option, which has no
// effect, takes the place of one for which InnoDB's words are too long.
static const char NO_OPTION[] = "CHECKSUM=0";

struct texts {
    struct server_text sent;
    const CHARSET *charset;
    struct statement readable; // the same in UTF-8
};

static bool is_replaced(struct token engine) { return token_is(token_unquoted(engine), "MyISAM MEMORY HEAP "); }

static bool has_replaced_default(THD *thread) {
    const char *name = server.engine_name(server.default_engine(thread));
    return is_replaced((struct token){TOKEN_WORD, name, strlen(name)});
}

static void warn(THD *thread, const char *database, const char *table) {
    char message[3 * NAME_BYTES];
    snprintf(message, sizeof message, "Using storage engine InnoDB for table '%s.%s', since Carillon replicates no other engine", database,
             table);
    server.warn(thread, SEVERITY_WARNING, ER_WARN_USING_OTHER_HANDLER, message);
}

// Where that place of the readable text is in the client's. SIZE_MAX: memory ran out.
static size_t offset_of(const struct texts *texts, const char *at) {
    const size_t length = (size_t)(at - texts->readable.text);
    if (texts->readable.text == texts->sent.at) {
        return length;
    }
    char *before = malloc(texts->sent.length);
    unsigned errors = 0;
    const size_t offset = before ? server.convert(before, texts->sent.length, texts->charset, texts->readable.text, length,
                                                  server.charset(COLLATION_UTF8MB4, 0), &errors)
                                 : SIZE_MAX;
    free(before);
    return offset;
}

// Puts `words` and blanks in the place of these tokens, unless a comment is between them. The statement is refused later if that fails.
static bool overwrite(const struct texts *texts, struct token first, struct token last, const char *words) {
    const size_t length = (size_t)(token_end(last) - first.at);
    const size_t offset = offset_of(texts, first.at);
    if (!first.at || offset > texts->sent.length || length > texts->sent.length - offset ||
        memcmp(texts->sent.at + offset, first.at, length) != 0 || memchr(first.at, '*', length)) {
        return false;
    }
    char *place = (char *)texts->sent.at + offset;
    memset(place, ' ', length);
    memcpy(place, words, strnlen(words, length));
    return true;
}

// InnoDB refuses ROW_FORMAT=FIXED, which dumps of the other engines have.
static bool replace_options(const struct texts *texts, const struct statement *statement, struct token engine) {
    bool is_done = false;
    struct token option = {.kind = TOKEN_END};
    for (struct lexer lexer = lexer_begin(statement); lexer_advance(&lexer) && !token_is(lexer.token, "SELECT ");) {
        if (token_is(lexer.token, "( ")) {
            lexer_pass_parentheses(&lexer);
        } else if (lexer.token.at == engine.at) {
            is_done = token_spells(engine, "HEAP") ? overwrite(texts, option, engine, NO_OPTION)
                                                   : overwrite(texts, token_unquoted(engine), token_unquoted(engine), "InnoDB");
        } else if (token_is(option, "ROW_FORMAT ") && token_is(lexer.token, "FIXED ")) {
            overwrite(texts, option, lexer.token, NO_OPTION);
        }
        option = token_is(lexer.token, "= ") ? option : lexer.token;
    }
    return is_done;
}

// The lexer stands at CREATE or ALTER.
static void correct_statement(THD *thread, const struct texts *texts, struct lexer lexer, bool is_in_body) {
    struct statement statement = texts->readable;
    statement.text = lexer.token.at;
    while (lexer_advance(&lexer) && !token_is(lexer.token, "; ")) {
    }
    statement.length = (size_t)(lexer.token.at - statement.text);
    const struct table_ddl ddl = table_ddl_read(&statement);
    char current[NAME_BYTES];
    // The server judges the default engine of CREATE TABLE ... SELECT before it announces the statement.
    const bool needs_default = !is_in_body && ddl.selects && ddl.engine.kind == TOKEN_END && has_replaced_default(thread);
    if ((!is_replaced(ddl.engine) && !needs_default) || !names_current_database(server.thread_id(thread), current)) {
        return;
    }
    struct text names = {0};
    names_of_ddl(STATEMENT_TABLE, &statement, current, &names);
    const char *database = NULL;
    const char *table = NULL;
    const bool is_shared = names_next(&names, &database, &table) && !other_engines_is_local(database, table) &&
                           (ddl.creates || !server.find_temporary(thread, database, table));
    if (is_shared && needs_default) {
        (void)engine_choice_correct_default(thread, database, table); // after a failure the server refuses the statement
    } else if (is_shared && replace_options(texts, &statement, ddl.engine)) {
        warn(thread, database, table);
    }
    text_free(&names);
}

void engine_choice_correct_text(THD *thread) {
    const struct server_text sent = server.query(thread);
    if (!sent.at || !statement_begins_with(&(struct statement){sent.at, sent.length, 0, server.version}, "CREATE ALTER ")) {
        return;
    }
    struct text converted = {0};
    const CHARSET *charset = server.client_charset(thread);
    const struct texts texts = {
        sent, charset, names_readable((struct bytes){(const uint8_t *)sent.at, sent.length}, charset, server_sql_mode(thread), &converted)};
    const bool has_body = token_is(statement_object(&texts.readable), "PROCEDURE EVENT ");
    struct lexer lexer = lexer_begin(&texts.readable);
    do {
        if (!converted.failed && token_is(lexer.token, "CREATE ALTER ") && token_is(lexer_peek(lexer), "TABLE ")) {
            correct_statement(thread, &texts, lexer, has_body);
        }
    } while (has_body && lexer_advance(&lexer));
    text_free(&converted);
}

static uint64_t *default_of(THD *thread) { return (uint64_t *)server.session_place(server.variables[VARIABLE_DEFAULT_ENGINE], thread); }

// The plugin's own sessions have InnoDB. It is a part of the server, so nobody counts its users.
static bool find_innodb(struct sql *sql, void *innodb) {
    const bool has_session = sql_run(sql, "DO 0");
    if (has_session) {
        *(uint64_t *)innodb = *default_of(server.session_info->thread(sql->session));
    }
    return has_session;
}

bool engine_choice_correct_default(THD *thread, const char *database, const char *table) {
    if (!has_replaced_default(thread) || other_engines_is_local(database, table)) {
        return true;
    }
    uint64_t innodb = 0;
    if (!errand_run(find_innodb, &innodb)) {
        error_not_ready();
        return false;
    }
    *session_value(thread, SESSION_OWN_DEFAULT_ENGINE) = *default_of(thread);
    *default_of(thread) = innodb;
    warn(thread, database, table);
    return true;
}

void engine_choice_restore_default(THD *thread) {
    uint64_t *own = session_value(thread, SESSION_OWN_DEFAULT_ENGINE);
    if (*own) {
        *default_of(thread) = *own;
        *own = 0;
    }
}
