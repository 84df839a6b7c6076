// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "statement.h"

#include <string.h>
#include <strings.h>

enum { VERSION_DIGITS = 5 };

enum token_kind { TOKEN_END, TOKEN_WORD, TOKEN_QUOTED, TOKEN_SIGN };

struct token {
    enum token_kind kind;
    const char *at; // with its quotes
    size_t length;
};

struct lexer {
    const struct statement *statement;
    const char *at;
    const char *end;
    bool in_versioned_comment;
    struct token token;
    struct token before;
};

static bool is_digit(char c) { return c >= '0' && c <= '9'; }

static bool is_of_word(char c) { return is_digit(c) || ((c | 0x20) >= 'a' && (c | 0x20) <= 'z') || c == '_' || c == '$' || c & 0x80; }

static bool follows(const struct lexer *lexer, const char *text) {
    return (size_t)(lexer->end - lexer->at) >= strlen(text) && memcmp(lexer->at, text, strlen(text)) == 0;
}

static void skip_beyond(struct lexer *lexer, const char *text) {
    const char *found = memmem(lexer->at, (size_t)(lexer->end - lexer->at), text, strlen(text));
    lexer->at = found ? found + strlen(text) : lexer->end;
}

// Behind its "/*". What is in /*!50100 ... */ counts from that version of the server on.
static void enter_comment(struct lexer *lexer) {
    if (follows(lexer, "!")) {
        lexer->at++;
        int version = 0;
        int digits = 0;
        while (digits < VERSION_DIGITS && lexer->at + digits < lexer->end && is_digit(lexer->at[digits])) {
            version = version * 10 + lexer->at[digits++] - '0';
        }
        if (digits < VERSION_DIGITS || version <= lexer->statement->server_version) {
            lexer->at += digits == VERSION_DIGITS ? digits : 0;
            lexer->in_versioned_comment = true;
            return;
        }
    }
    skip_beyond(lexer, "*/");
}

static void skip_blanks(struct lexer *lexer) {
    while (lexer->at < lexer->end) {
        if ((unsigned char)*lexer->at <= ' ') {
            lexer->at++;
        } else if (*lexer->at == '#' || (follows(lexer, "--") && (lexer->at + 2 == lexer->end || (unsigned char)lexer->at[2] <= ' '))) {
            skip_beyond(lexer, "\n");
        } else if (follows(lexer, "/*")) {
            lexer->at += 2;
            enter_comment(lexer);
        } else if (lexer->in_versioned_comment && follows(lexer, "*/")) {
            lexer->at += 2;
            lexer->in_versioned_comment = false;
        } else {
            return;
        }
    }
}

static void skip_quoted(struct lexer *lexer) {
    const char quote = *lexer->at++;
    const uint64_t mode = lexer->statement->sql_mode;
    const bool escapes = !(mode & MODE_NO_BACKSLASH_ESCAPES) && (quote == '\'' || (quote == '"' && !(mode & MODE_ANSI_QUOTES)));
    while (lexer->at < lexer->end) {
        const char c = *lexer->at++;
        if (lexer->at < lexer->end && (c == quote ? *lexer->at == quote : c == '\\' && escapes)) {
            lexer->at++;
        } else if (c == quote) {
            return;
        }
    }
}

// False at the end.
static bool advance(struct lexer *lexer) {
    skip_blanks(lexer);
    struct token token = {TOKEN_SIGN, lexer->at, 0};
    if (lexer->at == lexer->end) {
        token.kind = TOKEN_END;
    } else if (*lexer->at == '`' || *lexer->at == '"' || *lexer->at == '\'') {
        token.kind = TOKEN_QUOTED;
        skip_quoted(lexer);
    } else if (is_of_word(*lexer->at)) {
        token.kind = TOKEN_WORD;
        while (lexer->at < lexer->end && is_of_word(*lexer->at)) {
            lexer->at++;
        }
    } else {
        lexer->at++;
    }
    token.length = (size_t)(lexer->at - token.at);
    lexer->before = lexer->token;
    lexer->token = token;
    return token.kind != TOKEN_END;
}

static struct lexer first_token(const struct statement *statement) {
    struct lexer lexer = {.statement = statement, .at = statement->text, .end = statement->text + statement->length};
    advance(&lexer);
    return lexer;
}

static struct token peek(struct lexer lexer) {
    advance(&lexer);
    return lexer.token;
}

// `choices` are words or signs, each with a blank behind it.
static bool is(struct token token, const char *choices) {
    if (token.kind != TOKEN_WORD && token.kind != TOKEN_SIGN) {
        return false;
    }
    for (const char *at = choices; *at; at = strchr(at, ' ') + 1) {
        if ((*at | 0x20) == (*token.at | 0x20) && strcspn(at, " ") == token.length && strncasecmp(at, token.at, token.length) == 0) {
            return true;
        }
    }
    return false;
}

static struct token unquoted(struct token token) {
    return token.kind == TOKEN_QUOTED && token.length > 2 ? (struct token){TOKEN_WORD, token.at + 1, token.length - 2} : token;
}

// From CREATE, ALTER or DROP to the word that says of what.
static void advance_to_object(struct lexer *lexer) {
    advance(lexer);
    if (is(lexer->token, "DEFINER ")) {
        while (advance(lexer) && (!is(lexer->token, "EVENT VIEW PROCEDURE FUNCTION TRIGGER ") || is(lexer->before, "= @ . "))) {
        }
    }
}

static enum statement_kind kind_of_definition(struct lexer *lexer) {
    const bool drops = is(lexer->token, "DROP ");
    advance_to_object(lexer);
    if (is(lexer->token, "TABLE TABLES INDEX UNIQUE FULLTEXT ") || (is(lexer->token, "SPATIAL ") && is(peek(*lexer), "INDEX "))) {
        return STATEMENT_TABLE;
    }
    if (is(lexer->token, "TEMPORARY PREPARE INSTANCE RESOURCE ")) {
        return STATEMENT_OTHER;
    }
    if (drops) {
        return is(lexer->token, "DATABASE SCHEMA ") ? STATEMENT_DROP_DATABASE : STATEMENT_DEFINITION;
    }
    return is(lexer->token, "EVENT ") ? STATEMENT_EVENT : STATEMENT_DEFINITION;
}

static enum statement_kind kind_of_assignment(struct lexer *lexer) {
    if (is(peek(*lexer), "PASSWORD DEFAULT ")) {
        return STATEMENT_DEFINITION;
    }
    for (int signs = 0; advance(lexer); signs = is(lexer->token, "@ ") ? signs + 1 : 0) { // one @ begins a user's variable
        if (signs != 1 && is(unquoted(lexer->token), "GTID_PURGED ") && is(peek(*lexer), "= : ")) {
            return STATEMENT_CHANGES_GTIDS;
        }
    }
    return STATEMENT_OTHER;
}

enum statement_kind statement_kind(const struct statement *statement) {
    struct lexer lexer = first_token(statement);
    const struct token verb = lexer.token;
    if (is(verb, "SELECT UPDATE INSERT DELETE ")) { // all statements come here, and most are these
        return STATEMENT_OTHER;
    }
    if (is(verb, "BEGIN COMMIT SAVEPOINT ")) {
        return STATEMENT_BOUNDARY;
    }
    if (is(verb, "CREATE ALTER DROP RENAME ")) {
        return kind_of_definition(&lexer);
    }
    if (is(verb, "SET ")) {
        return kind_of_assignment(&lexer);
    }
    if (is(verb, "XA ") && is(peek(lexer), "START BEGIN ")) {
        return STATEMENT_XA_START;
    }
    if (is(verb, "RESET ")) {
        while (advance(&lexer)) {
            if (is(lexer.token, "MASTER BINARY ")) {
                return STATEMENT_CHANGES_GTIDS;
            }
        }
    }
    return is(verb, "TRUNCATE ")                 ? STATEMENT_TABLE
           : is(verb, "GRANT REVOKE ")           ? STATEMENT_DEFINITION
           : is(verb, "ANALYZE OPTIMIZE FLUSH ") ? STATEMENT_MAINTENANCE
           : is(verb, "ROLLBACK ")               ? STATEMENT_ROLLBACK
                                                 : STATEMENT_OTHER;
}

static bool is_name(struct token token) { return token.kind == TOKEN_WORD || (token.kind == TOKEN_QUOTED && *token.at != '\''); }

static void add_name(struct text *names, struct token token) {
    const struct token name = unquoted(token);
    for (size_t i = 0; i < name.length && name.at[i]; i++) {
        text_add(names, name.at + i, 1);
        i += token.kind == TOKEN_QUOTED && name.at[i] == *token.at;
    }
    text_add(names, "", 1);
}

static void add_table(struct lexer lexer, const char *database, struct text *names) {
    if (is(peek(lexer), ". ")) {
        add_name(names, lexer.token);
        advance(&lexer);
        advance(&lexer);
    } else {
        text_add(names, database, strlen(database) + 1);
    }
    add_name(names, lexer.token);
}

// A parent without a database is in that of its child, which the same statement may move to another.
static void add_in_each_database(struct lexer parent, struct text *names) {
    for (struct lexer lexer = first_token(parent.statement); advance(&lexer);) {
        if (is_name(lexer.token) && is(lexer.before, "TABLE EXISTS RENAME TO AS ") && is(peek(lexer), ". ")) {
            add_name(names, lexer.token);
            add_name(names, parent.token);
        }
    }
}

void statement_add_tables(const struct statement *statement, const char *database, struct text *names) {
    const enum statement_kind kind = statement_kind(statement);
    struct lexer lexer = first_token(statement);
    const bool has_list = is(lexer.token, "DROP RENAME ");
    while ((kind == STATEMENT_TABLE || kind == STATEMENT_DROP_DATABASE) && advance(&lexer)) {
        if (!is_name(lexer.token) || is(lexer.token, "IF TABLE TO AS UPDATE DELETE ")) {
            continue;
        }
        if (kind == STATEMENT_DROP_DATABASE && is(lexer.before, "DATABASE SCHEMA EXISTS ")) {
            add_name(names, lexer.token);
            text_add(names, "", 1);
        } else if (is(lexer.before, "TABLE TABLES EXISTS ON REFERENCES TO AS RENAME TRUNCATE ") || (has_list && is(lexer.before, ", "))) {
            add_table(lexer, database, names);
            if (is(lexer.before, "REFERENCES ") && !is(peek(lexer), ". ")) {
                add_in_each_database(lexer, names);
            }
        }
    }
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

static const char *foreign_engine(struct token token) {
    static const char *const engines[] = {"MyISAM", "MEMORY", "HEAP", "CSV", "ARCHIVE", "BLACKHOLE", "MERGE", "MRG_MYISAM", "FEDERATED"};
    const struct token name = unquoted(token);
    for (size_t i = 0; i < sizeof engines / sizeof *engines; i++) {
        if (name.length == strlen(engines[i]) && strncasecmp(name.at, engines[i], name.length) == 0) {
            return engines[i];
        }
    }
    return NULL;
}

struct table_options statement_table_options(const struct statement *statement) {
    struct lexer lexer = first_token(statement);
    struct table_options options = {.creates = is(lexer.token, "CREATE ") && is(peek(lexer), "TABLE ")};
    int depth = 0;
    while (advance(&lexer) && !is(lexer.token, "SELECT ")) {
        depth += is(lexer.token, "( ") - is(lexer.token, ") ");
        options.creates &= !(is(lexer.token, "LIKE ") && (depth == 0 || is(lexer.before, "( ")));
        options.moves_files |= is(lexer.token, "DISCARD IMPORT ") && is(peek(lexer), "TABLESPACE PARTITION ");
        if (depth == 0 && is(lexer.token, "ENGINE ") && !is(lexer.before, "TABLE EXISTS . CHANGE COLUMN ")) {
            struct lexer value = lexer;
            advance(&value);
            options.names_engine = true;
            const char *foreign = foreign_engine(is(value.token, "= ") ? peek(value) : value.token);
            options.foreign = foreign ? foreign : options.foreign;
        }
    }
    return options;
}

void statement_add_disabled_event(const struct statement *statement, struct text *to) {
    struct lexer lexer = first_token(statement);
    const bool creates = is(lexer.token, "CREATE ");
    advance_to_object(&lexer);
    // These words are not reserved, so the event may have one as its name.
    while (advance(&lexer) && (!is(lexer.token, "ENABLE DISABLE COMMENT DO ") || is(lexer.before, "EVENT EXISTS TO . @ "))) {
    }
    const bool enables = is(lexer.token, "ENABLE ");
    const char *rest = lexer.token.at + (enables ? lexer.token.length : 0);
    text_add(to, statement->text, (size_t)(lexer.token.at - statement->text));
    if (enables || (creates && !is(lexer.token, "DISABLE "))) {
        text_format(to, " DISABLE ON SLAVE ");
    }
    text_add(to, rest, (size_t)(lexer.end - rest));
}
