// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "printed_table.h"

#include "mariadb/query_event.h"
#include "server.h"
#include "sql/statement.h"
#include "sql/table_ddl.h"

#include <string.h>

// Events of the binary log have these numbers. ORACLE and the other names of products include the three NO_..._OPTIONS.
enum { MODE_NO_KEY_OPTIONS = 1 << 13, MODE_NO_TABLE_OPTIONS = 1 << 14, MODE_NO_FIELD_OPTIONS = 1 << 15, MODES_OF_OLD_MYSQL = 3 << 16 };
enum { MODE_ANSI = 1 << 18 };
enum { FIELD_CHARACTER_SETS = 4, UTF8MB3_GENERAL_CI = 33, UTF8MB4_GENERAL_CI = 45 };

static uint64_t sql_mode_of(void *session) { return *(const uint64_t *)mariadb.session_value(mariadb_variable("sql_mode"), session, NULL); }

bool printed_table_loses_option(void *session) {
    const uint64_t mode = sql_mode_of(session);
    const struct statement statement = mariadb_statement(session);
    return mode & MODES_OF_OLD_MYSQL || (mode & (MODE_ANSI | MODE_NO_TABLE_OPTIONS) && table_ddl_read(&statement).has_options) ||
           (mode & (MODE_ANSI | MODE_NO_KEY_OPTIONS | MODE_NO_FIELD_OPTIONS) &&
            (statement_has_pair(&statement, "USING ", "BTREE HASH ") || statement_has(&statement, "KEY_BLOCK_SIZE "))) ||
           (mode & MODE_NO_FIELD_OPTIONS &&
            (statement_has(&statement, "AUTO_INCREMENT SERIAL ") || statement_has_pair(&statement, "ON ", "UPDATE ")));
}

bool printed_table_loses_attribute_of(void *session, struct object_name source) {
    const struct statement statement = mariadb_statement(session);
    const struct table_ddl ddl = table_ddl_read(&statement);
    return sql_mode_of(session) & MODE_NO_FIELD_OPTIONS && ddl.creates && ddl.selects &&
           catalog_ask(source, "SELECT COUNT(*) FROM information_schema.columns WHERE table_schema = %d AND table_name = %n "
                               "AND extra LIKE '%%on update%%'") > 0;
}

// Among rows, only this statement and SAVEPOINT travel as text.
bool printed_table_read(struct bytes events, struct query_event *found) {
    struct bytes rest = events;
    struct bytes event = {0};
    while (binlog_next(&rest, &event) && binlog_is_remark(event)) {
    }
    const bool is_read = event.length > 0 && binlog_type(event) == BINLOG_QUERY && query_event_read(event, found) &&
                         statement_begins_with(&found->body, "CREATE ");
    found->events = events;
    return is_read;
}

bool printed_table_is_in(struct bytes events) {
    struct query_event found; // not cleared: it has a kilobyte, and appliers ask this of every write set
    return printed_table_read(events, &found);
}

bool printed_table_may_lose_characters(struct bytes events) {
    struct query_event found;
    if (!printed_table_read(events, &found)) {
        return false;
    }
    for (struct lexer lexer = lexer_begin(&found.body); lexer_advance(&lexer);) {
        if (*lexer.token.at == '\'' && !token_is(lexer.before, "COMMENT = ") && memchr(lexer.token.at, '?', lexer.token.length)) {
            return true;
        }
    }
    return false;
}

static bool is_usual_utf8(uint32_t collation) { return collation == UTF8MB3_GENERAL_CI || collation == UTF8MB4_GENERAL_CI; }

static bool is_misread(const struct query_event *found) {
    if (is_usual_utf8(found->query.client_charset) && is_usual_utf8(found->query.connection_collation)) {
        return false;
    }
    bool is_ascii = true;
    for (size_t i = 0; i < found->whole.length; i++) {
        is_ascii &= !(found->whole.text[i] & 0x80);
    }
    return !is_ascii;
}

bool printed_table_add_adapted(struct bytes events, bool replaces, struct text *adapted) {
    struct query_event found;
    if (!printed_table_read(events, &found) || !(replaces || is_misread(&found))) {
        return false;
    }
    // Of two such fields the server takes the last.
    struct query_changes changes = {0};
    const uint16_t collations[] = {UTF8MB4_GENERAL_CI, UTF8MB4_GENERAL_CI, (uint16_t)found.query.server_collation};
    text_add(&changes.last_settings, &(uint8_t){FIELD_CHARACTER_SETS}, 1);
    text_add(&changes.last_settings, collations, sizeof collations);
    const char *kept = found.whole.text;
    if (replaces) {
        struct lexer lexer = lexer_begin(&found.body);
        while (token_is(lexer.token, "CREATE OR REPLACE TABLE IF NOT EXISTS ") && lexer_advance(&lexer)) {
        }
        text_format(&changes.text, "CREATE OR REPLACE TABLE ");
        kept = lexer.token.at;
    }
    text_add(&changes.text, kept, (size_t)(found.whole.text + found.whole.length - kept));
    return query_event_rewrite(&found, &changes, adapted);
}
