// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "statement.h"

#include <string.h>
#include <strings.h>

struct statement statement_without_settings(struct statement statement) {
    const struct statement whole = statement;
    struct lexer lexer = lexer_begin(&whole);
    while (token_is(lexer.token, "SET ") && token_is(lexer_peek(lexer), "STATEMENT ")) {
        // Each DDL statement has hundreds of such tokens, and most are told from these three without a call.
        for (int depth = 0; lexer_advance(&lexer) && (depth > 0 || lexer.token.length != 3 || !token_is(lexer.token, "FOR "));) {
            depth += (*lexer.token.at == '(') - (*lexer.token.at == ')');
        }
        statement.text = lexer.at;
        statement.length = (size_t)(lexer.end - lexer.at);
        lexer_advance(&lexer);
    }
    return statement;
}

bool statement_has(const struct statement *statement, const char *words) {
    struct lexer lexer = lexer_begin(statement);
    while (!token_is(lexer.token, words) && lexer_advance(&lexer)) {
    }
    return lexer.token.kind != TOKEN_END;
}

bool statement_has_pair(const struct statement *statement, const char *first_words, const char *second_words) {
    for (struct lexer lexer = lexer_begin(statement); lexer_advance(&lexer);) {
        if (token_is(lexer.before, first_words) && token_is(lexer.token, second_words)) {
            return true;
        }
    }
    return false;
}

bool statement_begins_with(const struct statement *statement, const char *words) { return token_is(lexer_begin(statement).token, words); }

bool statement_is_about(const struct statement *statement, const char *words) {
    const struct lexer lexer = lexer_begin(statement);
    return token_is(lexer.token, "CREATE ALTER DROP ") && token_is(lexer_peek(lexer), words);
}

bool statement_assigns(const struct statement *statement, const char *variable) {
    struct lexer lexer = lexer_begin(statement);
    const bool sets = token_is(lexer.token, "SET ");
    bool is_for_next_start = false;
    // One @ begins a user's variable.
    for (int signs = 0; sets && lexer_advance(&lexer); signs = token_is(lexer.token, "@ ") ? signs + 1 : 0) {
        if (signs != 1 && !is_for_next_start && token_spells(lexer.token, variable) && token_is(lexer_peek(lexer), "= : ")) {
            return true;
        }
        is_for_next_start = token_is(token_is(lexer.token, ". ") ? lexer.before : lexer.token, "PERSIST_ONLY ");
    }
    return false;
}

// Those that people also give to tables, and then have to quote.
#define RESERVED_WORDS "SELECT FROM WHERE ORDER GROUP KEY KEYS INDEX TABLE VALUES SET REFERENCES LIMIT UPDATE DELETE INSERT LIKE CASE "

bool statement_names_table(const struct statement *statement, const char *current, const char *database, const char *table) {
    struct token qualifier = {.kind = TOKEN_END};
    struct lexer lexer = lexer_begin(statement);
    do {
        const bool is_keyword = token_is(lexer.token, RESERVED_WORDS) && !token_is(lexer.before, ". ");
        if (token_is_name(lexer.token) && token_spells(lexer.token, table) && !is_keyword &&
            (token_is_name(qualifier) ? token_spells(qualifier, database) : !*current || strcasecmp(current, database) == 0)) {
            return true;
        }
        qualifier = token_is(lexer.token, ". ") ? lexer.before : (struct token){.kind = TOKEN_END};
    } while (lexer_advance(&lexer));
    return false;
}

bool statement_changes_gtids(const struct statement *statement) {
    struct lexer lexer = lexer_begin(statement);
    const bool resets = token_is(lexer.token, "RESET ") && !token_is(lexer_peek(lexer), "PERSIST ");
    while (resets && lexer_advance(&lexer)) {
        if (token_is(lexer.token, "MASTER BINARY ")) {
            return true;
        }
    }
    return statement_assigns(statement, "gtid_purged");
}

bool statement_is_maintenance(const struct statement *statement) {
    return statement_begins_with(statement, "ANALYZE OPTIMIZE REPAIR FLUSH ") || statement_is_about(statement, "INSTANCE ");
}

// From CREATE, ALTER or DROP to the word that says of what. A definer may have such a word as its name.
static struct lexer at_object(const struct statement *statement) {
    struct lexer lexer = lexer_begin(statement);
    lexer_advance(&lexer);
    if (token_is(lexer.token, "OR ALGORITHM DEFINER SQL AGGREGATE MATERIALIZED JSON ")) {
        while (lexer_advance(&lexer) &&
               (!token_is(lexer.token, "EVENT VIEW PROCEDURE FUNCTION TRIGGER ") || token_is(lexer.before, "= @ . "))) {
        }
    }
    return lexer;
}

// From there to the object's name.
static struct lexer at_name(const struct statement *statement) {
    struct lexer lexer = at_object(statement);
    while (lexer_advance(&lexer) && token_is(lexer.token, "IF NOT EXISTS ")) {
    }
    return lexer;
}

bool statement_schedules_event(const struct statement *statement) {
    return statement_begins_with(statement, "CREATE ALTER ") && token_is(at_object(statement).token, "EVENT ");
}

struct token statement_object(const struct statement *statement) {
    const struct lexer lexer = lexer_begin(statement);
    return token_is(lexer.token, "TRUNCATE ") ? (struct token){TOKEN_WORD, "TABLE", strlen("TABLE")} : at_object(statement).token;
}

bool statement_has_words_that_touch(const struct statement *statement) {
    for (struct lexer lexer = lexer_begin(statement); lexer_advance(&lexer);) {
        const char *gap = lexer.before.at + lexer.before.length;
        if (lexer.before.kind == TOKEN_WORD && lexer.token.kind == TOKEN_WORD && lexer.token.at - gap >= 3 && memcmp(gap, "/*!", 3) == 0 &&
            (unsigned char)lexer.token.at[-1] > ' ') {
            return true;
        }
    }
    return false;
}

void statement_add_disabled_event(const struct statement *statement, struct text *to) {
    const bool creates = statement_begins_with(statement, "CREATE ");
    struct lexer lexer = at_object(statement);
    // These words are not reserved, so the event may have one as its name.
    while (lexer_advance(&lexer) &&
           (!token_is(lexer.token, "ENABLE DISABLE COMMENT DO ") || token_is(lexer.before, "EVENT EXISTS TO . @ "))) {
    }
    const bool enables = token_is(lexer.token, "ENABLE ");
    const char *rest = lexer.token.at + (enables ? lexer.token.length : 0);
    text_add(to, statement->text, (size_t)(lexer.token.at - statement->text));
    if (enables || (creates && !token_is(lexer.token, "DISABLE "))) {
        text_format(to, " DISABLE ON SLAVE ");
    }
    text_add(to, rest, (size_t)(lexer.end - rest));
}

static bool is_qualified(struct lexer lexer) { return token_is(lexer_peek(lexer), ". "); }

void statement_add_name(struct lexer lexer, const char *database, struct text *names) {
    if (is_qualified(lexer)) {
        token_add_name(lexer.token, names);
        lexer_advance(&lexer);
        lexer_advance(&lexer);
    } else {
        text_add(names, database, strlen(database) + 1);
    }
    token_add_name(lexer.token, names);
}

// A parent without a database is in that of its child, which the same statement may move to another.
static void add_in_each_database(struct lexer parent, struct text *names) {
    for (struct lexer lexer = lexer_begin(parent.statement); lexer_advance(&lexer);) {
        if (token_is_name(lexer.token) && token_is(lexer.before, "TABLE EXISTS RENAME TO AS ") && is_qualified(lexer)) {
            token_add_name(lexer.token, names);
            token_add_name(parent.token, names);
        }
    }
}

void statement_add_tables(const struct statement *statement, const char *database, struct text *names) {
    struct lexer lexer = lexer_begin(statement);
    const bool has_list = token_is(lexer.token, "DROP RENAME OPTIMIZE ");
    while (lexer_advance(&lexer)) {
        if (!token_is_name(lexer.token) || token_is(lexer.token, "IF TABLE TO AS UPDATE DELETE ")) {
            continue;
        }
        if (token_is(lexer.before, "TABLE TABLES EXISTS ON REFERENCES TO AS RENAME TRUNCATE ") ||
            (has_list && token_is(lexer.before, ", "))) {
            statement_add_name(lexer, database, names);
            if (token_is(lexer.before, "REFERENCES ") && !is_qualified(lexer)) {
                add_in_each_database(lexer, names);
            }
        }
    }
}

// To the token behind the next such reserved word. Behind a dot it would be a name.
static bool advance_beyond(struct lexer *lexer, const char *word) {
    while (lexer_advance(lexer) && (!token_is(lexer->token, word) || token_is(lexer->before, ". "))) {
    }
    return lexer_advance(lexer);
}

void statement_add_model(const struct statement *statement, const char *database, struct text *names) {
    struct lexer lexer = lexer_begin(statement);
    if (advance_beyond(&lexer, "LIKE ")) {
        statement_add_name(lexer, database, names);
    }
}

void statement_add_trigger_table(const struct statement *statement, const char *database, struct text *names) {
    const struct lexer trigger = at_name(statement);
    struct lexer table = trigger;
    if (!advance_beyond(&table, "ON ")) {
        return;
    }
    if (is_qualified(trigger) && !is_qualified(table)) {
        token_add_name(trigger.token, names);
        token_add_name(table.token, names);
    } else {
        statement_add_name(table, database, names);
    }
}

void statement_add_database(const struct statement *statement, const char *database, struct text *names) {
    const struct lexer lexer = at_name(statement);
    // ALTER DATABASE may leave out the name. Two of the words that can follow then are not reserved, and may be the name.
    const bool alters = statement_begins_with(statement, "ALTER ");
    if (alters && token_is(lexer.token, "DEFAULT CHARACTER CHAR COLLATE READ CHARSET ENCRYPTION ")) {
        names_add(names, database, "");
    }
    if (!alters || !token_is(lexer.token, "DEFAULT CHARACTER CHAR COLLATE READ ")) {
        token_add_name(lexer.token, names);
        text_add(names, "", 1);
    }
}

void statement_add_objects(const struct statement *statement, const char *database, struct text *names) {
    struct lexer lexer = at_name(statement);
    do {
        statement_add_name(lexer, database, names);
    } while (statement_begins_with(statement, "DROP ") && advance_beyond(&lexer, ", "));
}

void names_add(struct text *names, const char *database, const char *table) {
    text_add(names, database, strlen(database) + 1);
    text_add(names, table, strlen(table) + 1);
}

bool names_next(const struct text *names, const char **database, const char **table) {
    const char *at = *database ? *table + strlen(*table) + 1 : names->at;
    if (names->failed || !at || at >= names->at + names->length) {
        return false;
    }
    const char *second = at + strlen(at) + 1;
    *database = at;
    *table = second;
    return second < names->at + names->length;
}

bool statement_has_new_letters(const struct statement *logged, const struct statement *sent) {
    const char *rest = sent->text;
    for (size_t i = 0; i < logged->length; i++) {
        if (logged->text[i] & 0x80) {
            rest = memchr(rest, logged->text[i], (size_t)(sent->text + sent->length - rest));
            if (!rest) {
                return true;
            }
            rest++;
        }
    }
    return false;
}
