// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "shown_table.h"

#include <ctype.h>
#include <string.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

// The server gives each part a line, and escapes the line breaks in strings. It does not escape every quote, so no lexer finds the parts.
#define FIRST_PART " (\n  "
#define NEXT_PART ",\n  "
#define OPTIONS "\n) "

static const char *options_of(const char *shown) {
    const char *options = strncmp(shown, "CREATE TABLE ", strlen("CREATE TABLE ")) == 0 ? strstr(shown, OPTIONS) : NULL;
    return options ? options : shown + strlen(shown);
}

bool shown_table_next_part(const char *shown, struct statement *part) {
    const char *before = part->text ? NEXT_PART : FIRST_PART;
    const char *at = part->text ? part->text + part->length : *options_of(shown) ? strstr(shown, FIRST_PART) : NULL;
    if (!at || strncmp(at, before, strlen(before)) != 0) {
        return false;
    }
    at += strlen(before);
    const char *end = strstr(at, NEXT_PART);
    const char *options = end ? memmem(at, (size_t)(end - at), OPTIONS, strlen(OPTIONS)) : strstr(at, OPTIONS);
    end = options ? options : end;
    if (end) {
        *part = (struct statement){at, (size_t)(end - at), 0, VERSION_OF_MARIADB};
    }
    return end != NULL;
}

bool shown_table_has_option(const char *shown, const char *option) { return strstr(options_of(shown), option) != NULL; }

static size_t length_of_clause(const char *at, const char *end, const char *const *clauses) {
    for (; *clauses; clauses++) {
        size_t length = strlen(*clauses);
        if ((size_t)(end - at) > length && memcmp(at, *clauses, length) == 0) {
            while (at + length < end && (isalnum((unsigned char)at[length]) || at[length] == '_')) {
                length++;
            }
            return length;
        }
    }
    return 0;
}

// Each of the `clauses` is left out with the word that follows it.
static uint64_t hash_without(const char *at, const char *end, const char *const *clauses, uint64_t seed) {
    XXH64_state_t state;
    XXH64_reset(&state, seed);
    const char *kept = at;
    while (at < end) {
        const size_t length = *at == ' ' ? length_of_clause(at, end, clauses) : 0;
        if (length > 0) {
            XXH64_update(&state, kept, (size_t)(at - kept));
            kept = at + length;
        }
        at += length > 0 ? length : 1;
    }
    XXH64_update(&state, kept, (size_t)(end - kept));
    return XXH64_digest(&state);
}

uint64_t shown_table_hash(const char *shown, bool has_collations) {
    static const char *const nothing[] = {NULL};
    static const char *const collations[] = {" CHARACTER SET ", " COLLATE ", NULL};
    static const char *const counter[] = {" AUTO_INCREMENT=", NULL};
    uint64_t of_columns = 0;
    uint64_t of_others = 0;
    const char *rest = shown;
    for (struct statement part = {0}; shown_table_next_part(shown, &part);) {
        rest = part.text + part.length;
        if (shown_part_is_column(&part)) {
            of_columns = hash_without(part.text, rest, has_collations ? nothing : collations, of_columns);
        } else {
            of_others += hash_without(part.text, rest, nothing, 0);
        }
    }
    const char *history = strstr(rest, "PARTITION BY SYSTEM_TIME");
    const char *automatic = history ? strstr(history, " AUTO\n") : NULL;
    return hash_without(rest, automatic ? automatic : rest + strlen(rest), counter, of_columns ^ of_others);
}
