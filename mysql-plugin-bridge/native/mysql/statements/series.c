// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "series.h"

#include "sql/statement.h"

#include <limits.h>
#include <string.h>

enum { ANY_SERIES = 0 };
enum subject { OF_TABLE = 1, OF_VIEW = 2, OF_PROGRAM = 4, OF_ACCOUNT = 8, OF_REST = 16, OF_ALL = 31 };

#define SYSTEM_DATABASES "mysql sys information_schema performance_schema "
#define KEYWORD "is a keyword in only one of them. If it is a name, put it in backticks"
#define FUNCTION "is a function in only one of them"
#define VARIABLE "is a variable in only one of them"
#define PRIVILEGE "is a privilege in only one of them"
#define SYNTAX "begins a clause that only one of them has"

// Where a rule looks at the statement.
struct place {
    struct lexer lexer;
    int depth;              // of parentheses
    bool is_in_foreign_key; // between FOREIGN KEY and its REFERENCES
    bool is_in_real_column; // since the last comma, FLOAT or the like has come
    bool is_behind_default; // these three tell of all that has come so far
    bool has_join;
    bool has_prefix; // of a column in an index
};

struct rule {
    int version; // the first one that differs from those before it
    unsigned subjects;
    const char *words; // one of them is the token
    bool (*holds)(const struct place *); // NULL: always
    const char *what;
    bool is_silent;
};

static bool is_followed_by(const struct place *at, const char *words) { return token_is(lexer_peek(at->lexer), words); }

// Behind a dot or an @ every word is a name.
static bool is_keyword(const struct place *at) { return at->lexer.token.kind == TOKEN_WORD && !token_is(at->lexer.before, ". @ "); }

static bool is_called(const struct place *at) { return !token_is(at->lexer.before, ". ") && is_followed_by(at, "( "); }

static bool qualifies(const struct place *at) { return is_followed_by(at, ". "); }

static bool has_word(const struct statement *statement, const char *words) {
    for (struct lexer lexer = lexer_begin(statement); lexer_advance(&lexer);) {
        if (token_is(lexer.token, words)) {
            return true;
        }
    }
    return false;
}

// As the name of a column it follows a comma, a parenthesis or a keyword that begins a clause.
static bool is_type(const struct place *at) {
    return is_keyword(at) && token_is_name(at->lexer.before) &&
           !token_is(at->lexer.before, "ADD COLUMN CHANGE DROP TO TABLE KEY INDEX SELECT FROM SET WHERE AND OR BY ");
}

static bool is_column_reference(const struct place *at) { return is_keyword(at) && !at->is_in_foreign_key; }

static bool names_no_columns(const struct place *at) {
    struct lexer lexer = at->lexer;
    lexer_advance(&lexer);
    if (token_is(lexer_peek(lexer), ". ")) {
        lexer_advance(&lexer);
        lexer_advance(&lexer);
    }
    return is_keyword(at) && !token_is(lexer_peek(lexer), "( ");
}

static bool numbers_reals(const struct place *at) { return at->is_in_real_column; }

// ALTER TABLE may meet a prefix, or a partition by key, that the table has already.
static bool may_partition_by_prefix(const struct place *at) {
    return token_is(at->lexer.before, "BY LINEAR ") && (at->has_prefix || statement_begins_with(at->lexer.statement, "ALTER "));
}

static bool is_conditional(const struct place *at) { return is_followed_by(at, "IF "); }

static bool is_global(const struct place *at) {
    struct lexer lexer = at->lexer;
    while (lexer_advance(&lexer) && token_is(lexer.token, "PRIVILEGES ON TABLE ")) {
    }
    return token_is(at->lexer.before, "GRANT ") && token_is(lexer.token, "* ") && token_is(lexer_peek(lexer), ". ");
}

static bool begins_body(const struct place *at) { return is_keyword(at) && at->depth == 0 && !is_followed_by(at, "SQL = , "); }

static bool is_of_binary_log(const struct place *at) { return token_is(at->lexer.before, "SHOW RESET PURGE CHANGE START STOP "); }

static bool names_binary_log(const struct place *at) {
    return token_is(at->lexer.before, "RESET ") || (token_is(at->lexer.before, "SHOW ") && is_followed_by(at, "LOG "));
}

static bool groups(const struct place *at) { return token_is(at->lexer.before, "BY GROUPING "); }

static bool is_about_nulls(const struct place *at) { return token_is(at->lexer.before, "ABSENT NULL ") && is_followed_by(at, "NULL "); }

static bool names_policy(const struct place *at) { return is_followed_by(at, "POLICY "); }

static bool is_of_view(const struct place *at) { return is_followed_by(at, "VIEW SQL DEFINER "); }

static bool is_in_default(const struct place *at) {
    return at->is_behind_default && (is_called(at) || token_is(at->lexer.token, "CURRENT_USER "));
}

static bool follows_on(const struct place *at) { return token_is(at->lexer.before, "ON "); }

static bool names_libraries(const struct place *at) { return is_called(at) && !at->has_join; }

static bool is_label(const struct place *at) { return is_keyword(at) && is_followed_by(at, ": "); }

static bool names_default(const struct place *at) {
    struct lexer lexer = at->lexer;
    while (lexer_advance(&lexer) && token_is(lexer.token, "SET = ")) {
    }
    return token_is(at->lexer.before, "TO ") && token_is(lexer.token, "DEFAULT ");
}

static bool is_table_option(const struct place *at) {
    return at->depth == 0 && !has_word(at->lexer.statement, "SELECT ") &&
           (is_followed_by(at, "= ") || lexer_peek(at->lexer).kind == TOKEN_QUOTED);
}

// The words come from what the servers list as their keywords, functions, variables and privileges.
static const struct rule RULES[] = {
    {ANY_SERIES, OF_TABLE | OF_VIEW | OF_ACCOUNT, SYSTEM_DATABASES, qualifies, "has other tables and columns in each of them", false},
    {ANY_SERIES, OF_ACCOUNT, "ALL ", is_global, "on *.* stands for other privileges in each of them. Name the privileges", false},

    {MYSQL_8_4, OF_ALL, "QUALIFY TABLESAMPLE MANUAL PARALLEL PARSE_TREE CUBE ", is_keyword, KEYWORD, false},
    {MYSQL_8_4, OF_ALL, "ROLLUP ", groups, SYNTAX, false},
    {MYSQL_8_4, OF_ALL, "WAIT_UNTIL_SQL_THREAD_AFTER_GTIDS ", is_called, FUNCTION, false},
    {MYSQL_8_4, OF_TABLE, "AUTO_INCREMENT ", numbers_reals, "needs a column of integers in the newer one", false},
    {MYSQL_8_4, OF_TABLE, "KEY ", may_partition_by_prefix, "partitions by no column with a prefix in the newer one", false},
    {MYSQL_8_4, OF_TABLE, "USER SESSION_USER SYSTEM_USER CURRENT_USER ", is_in_default, "is a default in only one of them", false},
    {MYSQL_8_4, OF_TABLE, "SECONDARY_LOAD SECONDARY_UNLOAD ", is_keyword, SYNTAX, false},
    {MYSQL_8_4, OF_PROGRAM, "REPLICA ", follows_on, "is written SLAVE in the older one", false},
    {MYSQL_8_4, OF_PROGRAM, "LANGUAGE ", begins_body, SYNTAX, false},
    {MYSQL_8_4, OF_PROGRAM, "MASTER SLAVE ", is_of_binary_log, SYNTAX, false},
    {MYSQL_8_4, OF_PROGRAM, "BINARY ", names_binary_log, SYNTAX, false},
    {MYSQL_8_4, OF_PROGRAM,
     "explain_json_format_version restrict_fk_on_non_standard_key set_operations_buffer_size avoid_temporal_upgrade "
     "binlog_transaction_dependency_tracking default_authentication_plugin expire_logs_days have_openssl have_ssl "
     "log_bin_use_v1_row_events master_info_repository relay_log_info_file relay_log_info_repository show_old_temporals "
     "slave_rows_search_algorithms transaction_write_set_extraction tls_certificates_enforced_validation ", NULL, VARIABLE, false},
    {MYSQL_8_4, OF_ACCOUNT, "ALLOW_NONEXISTENT_DEFINER FLUSH_PRIVILEGES OPTIMIZE_LOCAL_TABLE SET_ANY_DEFINER TRANSACTION_GTID_TAG "
     "SET_USER_ID ", NULL, PRIVILEGE, false},
    {MYSQL_8_4, OF_ACCOUNT, "mysql_native_password ", NULL, "may be off in the newer one. Use caching_sha2_password", false},

    {MYSQL_9_7, OF_ALL, "LIBRARY EXTERNAL QUALIFY TABLESAMPLE CUBE MANUAL PARALLEL ", is_keyword, KEYWORD, false},
    {MYSQL_9_7, OF_ALL, "VECTOR ", is_type, "is a type in only one of them. If it is a name, put it in backticks", false},
    {MYSQL_9_7, OF_ALL, "MD5 SHA SHA1 CURRENT_ROLE_IN CURRENT_USER_IN ETAG FROM_VECTOR TO_VECTOR STRING_TO_VECTOR VECTOR_DIM "
     "VECTOR_TO_STRING VERSION_WITH_UPDATE JSON_DUALITY_OBJECT ", is_called, FUNCTION, false},
    {MYSQL_9_7, OF_ALL, "SETS ", groups, SYNTAX, false},
    {MYSQL_9_7, OF_ALL, "ON ", is_about_nulls, SYNTAX, false},
    {MYSQL_9_7, OF_ALL, "MASKING ", names_policy, SYNTAX, false},
    {MYSQL_9_7, OF_ALL, "DUALITY MATERIALIZED ", is_of_view, SYNTAX, false},
    {MYSQL_9_7, OF_PROGRAM, "USING ", names_libraries, SYNTAX, false},
    {MYSQL_9_7, OF_PROGRAM, "BINLOG ", is_label, KEYWORD, false},
    {MYSQL_9_7, OF_TABLE, "CHARACTER CHAR CHARSET ", names_default, "DEFAULT is read otherwise in each. Name the character set", false},
    {MYSQL_9_7, OF_VIEW | OF_PROGRAM, "VIEW ", is_conditional, "has IF NOT EXISTS in only one of them", false},
    {MYSQL_9_7, OF_TABLE, "ALLOW_MISSING_FILES AUTO_REFRESH AUTO_REFRESH_SOURCE FILES FILE_FORMAT STRICT_LOAD VERIFY_KEY_CONSTRAINTS ",
     is_table_option, SYNTAX, false},
    {MYSQL_9_7, OF_TABLE, "REFERENCES ", is_column_reference,
     "behind a column makes a foreign key in only one of them. Write FOREIGN KEY (column) REFERENCES", true},
    {MYSQL_9_7, OF_TABLE, "REFERENCES ", names_no_columns, "needs the parent's columns in the older one. Name them", false},
    {MYSQL_9_7, OF_PROGRAM,
     "activate_mandatory_roles caching_sha2_password_enforce_storage_format caching_sha2_password_proxy_users "
     "caching_sha2_password_storage_format connection_memory_status_limit container_aware enable_cascade_triggers "
     "enable_secondary_engine_statistics external_table_secondary_storage_engine external_table_storage_engine "
     "global_connection_memory_status_limit innodb_native_foreign_keys replica_allow_higher_version_source server_memory "
     "table_open_cache_triggers version_with_update innodb_log_file_size innodb_log_files_in_group innodb_undo_tablespaces "
     "mysql_native_password_proxy_users replica_parallel_type slave_parallel_type temptable_use_mmap ", NULL, VARIABLE, false},
    {MYSQL_9_7, OF_ACCOUNT, "CREATE_SPATIAL_REFERENCE_SYSTEM MANAGE_DATA_MASKING_POLICY ", NULL, PRIVILEGE, false},
    {MYSQL_9_7, OF_ACCOUNT, "mysql_native_password ", NULL, "is gone in the newer one. Use caching_sha2_password", false},
};

// Each applier computes generated columns and checks anew. These words gave other results in the queries of MySQL's own tests: 9.7 rounds
// a quotient, for example, to the digits that it shows.
static const struct {
    int version;
    const char *words;
} CHANGED[] = {{MYSQL_8_4, "QUOTE STR_TO_DATE "},
               {MYSQL_9_7, "/ ADDTIME SUBTIME TIMEDIFF FROM_DAYS SEC_TO_TIME NULLIF LOCATE INSTR POSITION FIND_IN_SET INSERT "}};

static bool find_changed(const struct lexer *lexer, struct version_range versions, struct series_difference *found) {
    const struct token word = token_is_name(lexer->token) ? token_unquoted(lexer->token) : lexer->token;
    for (size_t i = 0; i < sizeof CHANGED / sizeof *CHANGED; i++) {
        if (series_span(versions, CHANGED[i].version) && token_is(word, CHANGED[i].words) &&
            (word.kind == TOKEN_SIGN || token_is(lexer_peek(*lexer), "( "))) {
            *found = (struct series_difference){word, "in a table's expression may give other values in each of them", true};
            return true;
        }
    }
    return false;
}

void series_add_changed_words(const struct statement *expression, struct text *words) {
    struct series_difference found;
    for (struct lexer lexer = lexer_begin(expression); lexer.token.kind != TOKEN_END; lexer_advance(&lexer)) {
        if (find_changed(&lexer, (struct version_range){0, INT_MAX}, &found)) {
            text_format(words, "%.*s() ", (int)found.word.length, found.word.at);
        }
    }
}

bool series_find_changed_word(const char *words, struct version_range versions, struct series_difference *found) {
    const struct statement expression = {words, strlen(words), 0, versions.newest};
    struct lexer lexer = lexer_begin(&expression);
    while (lexer.token.kind != TOKEN_END && !find_changed(&lexer, versions, found)) {
        lexer_advance(&lexer);
    }
    return lexer.token.kind != TOKEN_END;
}

// CREATE TABLE ... SELECT is logged with START TRANSACTION.
static bool computes_rows(const struct statement *statement) {
    return !statement_begins_with(statement, "CREATE ") || !statement_is_about(statement, "TABLE ") || has_word(statement, "TRANSACTION ");
}

static enum subject subject_of(const struct statement *statement) {
    if (statement_begins_with(statement, "GRANT REVOKE SET ") || statement_is_about(statement, "USER ROLE ")) {
        return OF_ACCOUNT;
    }
    const struct token object = statement_object(statement);
    return token_is(object, "TABLE TABLES INDEX UNIQUE FULLTEXT SPATIAL EXTERNAL ") ? OF_TABLE
           : token_is(object, "VIEW ")                                              ? OF_VIEW
           : token_is(object, "PROCEDURE FUNCTION TRIGGER EVENT ")                  ? OF_PROGRAM
                                                                                    : OF_REST;
}

static bool is_number(struct token token) { return token.kind == TOKEN_WORD && *token.at >= '0' && *token.at <= '9'; }

static void advance(struct place *at) {
    const struct token token = at->lexer.token;
    at->depth += token_is(token, "( ") - token_is(token, ") ");
    at->is_in_real_column |= token_is(token, "FLOAT DOUBLE REAL FLOAT4 FLOAT8 ");
    at->is_in_foreign_key |= token_is(token, "FOREIGN ");
    at->is_behind_default |= token_is(token, "DEFAULT ");
    at->has_join |= token_is(token, "JOIN STRAIGHT_JOIN ");
    at->has_prefix |= at->depth > 2 && token_is(at->lexer.before, "( ") && is_number(token);
    if (token_is(token, "REFERENCES ")) {
        at->is_in_foreign_key = false;
    }
    if (token_is(token, ", ") && !is_number(lexer_peek(at->lexer))) { // not that of DOUBLE(8, 2)
        at->is_in_real_column = false;
    }
    lexer_advance(&at->lexer);
}

static bool find_by_rules(const struct place *at, enum subject subject, struct version_range versions, struct series_difference *found) {
    // A string is no word, except where it names a plugin or a privilege.
    const struct token token = at->lexer.token;
    const struct token word = token_is_name(token) || subject == OF_ACCOUNT ? token_unquoted(token) : token;
    for (const struct rule *rule = RULES; rule < RULES + sizeof RULES / sizeof *RULES; rule++) {
        if ((rule->version == ANY_SERIES || series_span(versions, rule->version)) && rule->subjects & subject &&
            token_is(word, rule->words) && (!rule->holds || rule->holds(at))) {
            *found = (struct series_difference){word, rule->what, rule->is_silent};
            return true;
        }
    }
    return false;
}

// From 8.4 on it begins a quoted text, such as $body$ ... $body$.
static bool find_dollar_quote(struct token token, struct version_range versions, struct series_difference *found) {
    const bool has =
        series_span(versions, MYSQL_8_4) && token.kind == TOKEN_WORD && *token.at == '$' && memchr(token.at + 1, '$', token.length - 1);
    if (has) {
        *found = (struct series_difference){token, "begins a quoted text in only one of them", false};
    }
    return has;
}

// A hash by PBKDF2 begins with $B$.
static bool find_newer_hash(const struct lexer *lexer, struct version_range versions, struct series_difference *found) {
    const struct token hash = lexer->token;
    const bool has = series_span(versions, MYSQL_9_7) && token_is(lexer->before, "AS ") && hash.length > strlen("0x244224") &&
                     (strncmp(hash.at + 1, "$B$", 3) == 0 || strncmp(hash.at + 2, "244224", 6) == 0);
    if (has) {
        *found = (struct series_difference){lexer->before, "gives a hash by PBKDF2, which only one of them knows. Set "
                                            "caching_sha2_password_storage_format=CRYPT5", false};
    }
    return has;
}

// Between `from` and the token are blanks, comments, and the marks of versioned comments. The lexer takes a sixth digit for a token.
static bool find_versioned_comment(const char *from, const struct lexer *lexer, struct version_range versions,
                                   struct series_difference *found) {
    enum { MARK = 3, DIGITS_MAX = 6 };
    const char *to = lexer->token.at;
    for (const char *at = from; (at = memmem(at, (size_t)(to - at), "/*!", MARK)); at += MARK) {
        int version = 0;
        size_t length = MARK;
        for (; length < MARK + DIGITS_MAX && at + length < lexer->end && at[length] >= '0' && at[length] <= '9'; length++) {
            version = version * 10 + at[length] - '0';
        }
        if (series_span(versions, version)) {
            *found = (struct series_difference){{TOKEN_SIGN, at, length}, "begins a text that only one of them runs", false};
            return true;
        }
    }
    return false;
}

bool series_find_difference(const struct statement *statement, const char *database, struct version_range versions,
                            struct series_difference *found) {
    if (!series_differ(versions)) {
        return false;
    }
    const struct statement as_newest = {statement->text, statement->length, statement->sql_mode, versions.newest};
    const enum subject subject = subject_of(&as_newest);
    const struct token in_database = {TOKEN_WORD, database, strlen(database)};
    bool has = subject & (OF_TABLE | OF_VIEW) && *database && token_is(in_database, SYSTEM_DATABASES);
    *found = (struct series_difference){in_database, "is the session's database, and has other tables in each of them", false};
    const bool computes = subject == OF_TABLE && computes_rows(&as_newest);
    const char *gap = as_newest.text;
    for (struct place at = {.lexer = lexer_begin(&as_newest)};; advance(&at)) {
        const struct token token = at.lexer.token;
        struct series_difference here;
        if ((find_by_rules(&at, subject, versions, &here) || find_versioned_comment(gap, &at.lexer, versions, &here) ||
             find_dollar_quote(token, versions, &here) || (subject == OF_ACCOUNT && find_newer_hash(&at.lexer, versions, &here)) ||
             (computes && find_changed(&at.lexer, versions, &here))) &&
            (!has || here.is_silent)) {
            *found = here;
            has = true;
        }
        if (token.kind == TOKEN_END) {
            return has;
        }
        gap = token.at + token.length;
    }
}
