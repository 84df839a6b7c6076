// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "printed_table.h"

#include "mariadb/frm.h"
#include "mariadb/query_event.h"
#include "sql/statement.h"

#include <string.h>

enum { FIELD_CHARACTER_SETS = 4, UTF8MB3_GENERAL_CI = 33, UTF8MB4_GENERAL_CI = 45 };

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

static bool has_character_beyond_utf8mb3(struct bytes bytes) {
    for (size_t i = 0; i + 3 < bytes.length; i++) {
        const uint8_t *at = bytes.at + i;
        if (at[0] >= 0xF0 && at[0] <= 0xF4 && (at[1] & 0xC0) == 0x80 && (at[2] & 0xC0) == 0x80 && (at[3] & 0xC0) == 0x80) {
            return true;
        }
    }
    return false;
}

// Letters beyond ASCII may be stored in another character set, so only those around each question mark are looked for.
static bool is_stored(struct token string, const struct frm *frm) {
    bool is_found = !has_character_beyond_utf8mb3(frm->defaults) && !has_character_beyond_utf8mb3(frm->texts);
    for (const char *at = string.at, *end; is_found && at < string.at + string.length; at = end + 1) {
        for (end = at; end < string.at + string.length && !(*end & 0x80) && *end != '\'' && *end != '\\' && end[-1] != '\\'; end++) {
        }
        const size_t length = (size_t)(end - at);
        is_found = !memchr(at, '?', length) || memmem(frm->defaults.at, frm->defaults.length, at, length) ||
                   memmem(frm->texts.at, frm->texts.length, at, length);
    }
    return is_found;
}

bool printed_table_may_lose_characters(struct bytes events, struct object_name table) {
    struct query_event found;
    if (!printed_table_read(events, &found) || !memchr(found.body.text, '?', found.body.length)) {
        return false;
    }
    struct frm frm;
    const bool is_read = frm_read(table.database, table.name, &frm);
    bool may_lose = false;
    for (struct lexer lexer = lexer_begin(&found.body); !may_lose && lexer_advance(&lexer);) {
        may_lose = *lexer.token.at == '\'' && !token_is(lexer.before, "COMMENT = ") && memchr(lexer.token.at, '?', lexer.token.length) &&
                   !(is_read && is_stored(lexer.token, &frm));
    }
    frm_free(&frm);
    return may_lose;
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
