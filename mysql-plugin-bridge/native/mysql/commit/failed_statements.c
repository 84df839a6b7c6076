// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "failed_statements.h"

#include "base/text.h"
#include "mysql/server/settings.h"

#include <stdlib.h>

// Of SESSION_STATEMENT_FATE. In a procedure nothing tells where a statement or expression has begun that calls a function.
enum { LEAVES_NOTHING, HAS_DEFINED_TABLE, HAS_FAILED, HAS_FAILED_IN_PROCEDURE };

// Of the transaction's cache.
struct range {
    uint64_t begin;
    uint64_t end;
};

static struct text *ranges_of(THD *thread) { return (struct text *)(uintptr_t)*session_value(thread, SESSION_FAILED_RANGES); }

static bool add_range(THD *thread, struct range range) {
    if (!ranges_of(thread)) {
        *session_value(thread, SESSION_FAILED_RANGES) = (uintptr_t)calloc(1, sizeof(struct text));
    }
    if (ranges_of(thread)) {
        text_add(ranges_of(thread), &range, sizeof range);
    }
    return ranges_of(thread) && !ranges_of(thread)->failed;
}

// The server shortens the cache only after it has told of the end, and may then still add the statement's last rows.
static void settle(THD *thread) {
    const uint64_t position = server_cache_position(thread);
    uint64_t *begin = session_value(thread, SESSION_STATEMENT_BEGAN_AT);
    uint64_t *fate = session_value(thread, SESSION_STATEMENT_FATE);
    uint64_t *are_unknown = session_value(thread, SESSION_HAS_UNKNOWN_ROWS);
    if (*fate >= HAS_FAILED && position > *begin) {
        *are_unknown |= *fate == HAS_FAILED_IN_PROCEDURE || !add_range(thread, (struct range){*begin, position});
    }
    // ROLLBACK TO SAVEPOINT shortens the cache.
    struct text *ranges = ranges_of(thread);
    while (ranges && ranges->length > 0 && ((const struct range *)(ranges->at + ranges->length))[-1].end > position) {
        ranges->length -= sizeof(struct range);
    }
    *are_unknown &= position > 0;
    *begin = position;
    *fate = LEAVES_NOTHING;
}

void failed_statements_begins(THD *thread, const struct audit_query *query, enum statement_kind kind) {
    const bool is_outermost = query->subclass == AUDIT_OUTERMOST_START;
    if (is_outermost || *session_value(thread, SESSION_RUNNING_STATEMENTS) == 0) {
        settle(thread);
    }
    if (!is_outermost && kind == STATEMENT_TABLE) {
        *session_value(thread, SESSION_STATEMENT_FATE) = HAS_DEFINED_TABLE;
    }
}

void failed_statements_ends(THD *thread, const struct audit_query *query, enum statement_kind kind) {
    uint64_t *fate = session_value(thread, SESSION_STATEMENT_FATE);
    if (*fate == HAS_DEFINED_TABLE) {
        const bool is_outermost = query->subclass == AUDIT_OUTERMOST_END && kind != STATEMENT_CONTAINER;
        *fate = query->status == 0 ? LEAVES_NOTHING : is_outermost ? HAS_FAILED : HAS_FAILED_IN_PROCEDURE;
    }
}

bool failed_statements_are_known(THD *thread) {
    settle(thread);
    return !*session_value(thread, SESSION_HAS_UNKNOWN_ROWS);
}

static int compare(const void *position, const void *element) {
    const struct range *range = element;
    return (*(const uint64_t *)position >= range->end) - (*(const uint64_t *)position < range->begin);
}

bool failed_statements_include(THD *thread, uint64_t position) {
    const struct text *ranges = ranges_of(thread);
    return ranges && bsearch(&position, ranges->at, ranges->length / sizeof(struct range), sizeof(struct range), compare);
}

void failed_statements_forget(THD *thread) {
    struct text *ranges = ranges_of(thread);
    if (ranges) {
        text_free(ranges);
        free(ranges);
        *session_value(thread, SESSION_FAILED_RANGES) = 0;
    }
    *session_value(thread, SESSION_STATEMENT_FATE) = LEAVES_NOTHING;
    *session_value(thread, SESSION_HAS_UNKNOWN_ROWS) = false;
}
