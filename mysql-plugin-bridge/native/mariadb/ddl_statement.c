// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "ddl_statement.h"

#include "query_event.h"
#include "sql/statement.h"

#include <stdio.h>
#include <string.h>

enum { NOPAD_OFFSET = 1024 };

// In big5, sjis, gbk and cp932 the second byte of a character can be a backslash or a backtick, which misleads the lexer.
static bool hides_signs(uint32_t collation) {
    static const uint32_t collations[] = {1, 13, 28, 84, 87, 88, 95, 96};
    for (size_t i = 0; i < sizeof collations / sizeof collations[0]; i++) {
        if (collation % NOPAD_OFFSET == collations[i]) {
            return true;
        }
    }
    return false;
}

static bool is_ascii(const char *text, size_t length) {
    while (length > 0 && !(text[length - 1] & 0x80)) {
        length--;
    }
    return length == 0;
}

static bool takes(struct lexer *lexer, const char *choices) {
    const bool is_one = token_is(lexer->token, choices);
    if (is_one) {
        lexer_advance(lexer);
    }
    return is_one;
}

static bool alters_table(struct lexer *lexer) {
    if (takes(lexer, "ALTER ")) {
        while (takes(lexer, "ONLINE IGNORE ")) {
        }
        return takes(lexer, "TABLE ");
    }
    if (takes(lexer, "CREATE ")) {
        while (takes(lexer, "OR REPLACE UNIQUE FULLTEXT SPATIAL VECTOR ")) {
        }
        return takes(lexer, "INDEX ");
    }
    if (takes(lexer, "OPTIMIZE ")) {
        return takes(lexer, "TABLE TABLES ");
    }
    return takes(lexer, "DROP ") && takes(lexer, "INDEX ");
}

static bool names_innodb(struct lexer lexer) {
    lexer_advance(&lexer);
    takes(&lexer, "= ");
    return token_is(token_unquoted(lexer.token), "InnoDB ");
}

// A word that is only the name of a column makes the statement block. That is the safe side.
static const char *obstacle_among(struct lexer *lexer) {
    do {
        if (token_is(lexer->token, "RENAME ") && !token_is(lexer_peek(*lexer), "COLUMN INDEX KEY ")) {
            return "the statement renames a table";
        }
        if (token_is(lexer->token, "PARTITION PARTITIONING TABLESPACE ")) {
            return "the statement changes partitions or a tablespace";
        }
        if (token_is(lexer->token, "ENGINE ") && !names_innodb(*lexer)) {
            return "the statement names another engine than InnoDB";
        }
        if (token_is(lexer->token, "NEXTVAL CURRVAL LASTVAL SETVAL ") ||
            (token_is(lexer->token, "NEXT PREVIOUS ") && token_is(lexer_peek(*lexer), "VALUE "))) {
            return "the statement uses a sequence";
        }
    } while (lexer_advance(lexer));
    return NULL;
}

static void keep_words(struct ddl_statement *statement, const struct lexer *lexer) {
    char beginning[2 * STATEMENT_MAX];
    const size_t rest = (size_t)(lexer->end - lexer->token.at);
    snprintf(beginning, sizeof beginning, "%.*s", (int)(rest < sizeof beginning ? rest : sizeof beginning), lexer->token.at);
    statement_name(beginning, statement->words, sizeof statement->words);
}

void ddl_statement_read(struct ddl_statement *statement, struct bytes events) {
    *statement = (struct ddl_statement){.obstacle = "nothing passes a statement of this kind"};
    struct query_event found;
    if (!query_event_read(events, &found)) {
        return;
    }
    statement->text = found.body;
    struct lexer lexer = lexer_begin(&statement->text);
    keep_words(statement, &lexer);
    statement->alters_table = found.count == 1 && alters_table(&lexer);
    statement->may_add_foreign_key = (statement->alters_table || statement_has_pair(&statement->text, "CREATE REPLACE ", "TABLE ")) &&
                                     ddl_statement_mentions(statement, "REFERENCES");
    if (!statement->alters_table) {
        return;
    }
    if (memmem(found.whole.text, found.whole.length, "/*M!", strlen("/*M!"))) {
        statement->obstacle = "the statement has an executable comment of the form /*M!";
    } else if (hides_signs(found.query.client_charset) && !is_ascii(found.whole.text, found.whole.length)) {
        statement->obstacle = "the statement is written in big5, cp932, gbk or sjis";
    } else {
        statement->obstacle = obstacle_among(&lexer);
    }
}

bool ddl_statement_mentions(const struct ddl_statement *statement, const char *table) {
    struct lexer lexer = lexer_begin(&statement->text);
    while (!token_spells(lexer.token, table) && lexer_advance(&lexer)) {
    }
    return lexer.token.kind != TOKEN_END || !is_ascii(table, strlen(table)); // the text need not be in UTF-8
}

bool ddl_statement_may_change(const struct ddl_statement *statement, const char *table) {
    struct lexer lexer = lexer_begin(&statement->text);
    while (!takes(&lexer, "TABLE TABLES ON ") && lexer_advance(&lexer)) {
    }
    while (takes(&lexer, "IF NOT EXISTS ")) {
    }
    do {
        const bool is_database = token_is(lexer_peek(lexer), ". ");
        const bool may_be_recoded = !is_ascii(table, strlen(table)) && !is_ascii(lexer.token.at, lexer.token.length);
        if (!is_database && (token_spells(lexer.token, table) || may_be_recoded)) {
            return true;
        }
    } while (lexer_advance(&lexer) && takes(&lexer, ". , "));
    return false;
}
