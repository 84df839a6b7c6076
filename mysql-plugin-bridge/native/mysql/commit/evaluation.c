// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "evaluation.h"

#include "base/lexer.h"
#include "mysql/apply/annotation.h"
#include "mysql/server/settings.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

// Strict modes are not among them: what the origin has stored must not be an error for an applier.
#define MODES_OF_EXPRESSIONS (MODES_OF_VALUES | MODES_OF_ZERO_DATES | MODE_NO_UNSIGNED_SUBTRACTION | MODE_NO_BACKSLASH_ESCAPES)
#define MODES_OF_VALUES (MODE_ALLOW_INVALID_DATES | MODE_PAD_CHAR_TO_FULL_LENGTH | MODE_TIME_TRUNCATE_FRACTIONAL)
#define MODES_OF_ZERO_DATES (MODE_NO_ZERO_IN_DATE | MODE_NO_ZERO_DATE)

// The values of the latest statement are session values. Most transactions have no others; if one has, these are its earlier periods.
struct period {
    uint64_t end; // a position in the transaction's cache
    struct evaluation evaluation;
};

static struct evaluation read_values(THD *thread) {
    struct evaluation now;
    for (size_t i = 0; i < EVALUATION_VARIABLES; i++) {
        const void *place = thread ? server.session_place(server.variables[i], thread) : server.global_place(server.variables[i]);
        memcpy(&now.values[i], place, sizeof now.values[i]);
    }
    now.values[VARIABLE_SQL_MODE] &= MODES_OF_EXPRESSIONS;
    return now;
}

struct evaluation evaluation_of_session(THD *thread) { return read_values(thread); }

// Dumps set the time zone +00:00, and most servers have UTC as that of their system.
static bool is_utc(uint64_t zone) {
    const struct server_text *name = server_time_zone_name((const void *)(uintptr_t)zone);
    const struct token token = {TOKEN_WORD, name->at, name->length};
    return token_is(token, "+00:00 UTC ") || (token_is(token, "SYSTEM ") && timezone == 0 && !daylight);
}

const char *evaluation_unlike_server(const struct evaluation *evaluation, unsigned variables) {
    const struct evaluation common = read_values(NULL);
    variables &= ~(1U << VARIABLE_PACKET_LIMIT); // no session can choose it: each has the global value of the time when it began
    for (size_t i = 0; i < EVALUATION_VARIABLES; i++) {
        const uint64_t difference = (evaluation->values[i] ^ common.values[i]) & (i == VARIABLE_SQL_MODE ? MODES_OF_VALUES : UINT64_MAX);
        if (variables >> i & 1 && difference && !(i == VARIABLE_TIME_ZONE && is_utc(evaluation->values[i]) && is_utc(common.values[i]))) {
            return server_variable_name(i);
        }
    }
    return NULL;
}

bool evaluation_has_system_zone(const struct evaluation *evaluation) {
    const struct server_text *name = server_time_zone_name((const void *)(uintptr_t)evaluation->values[VARIABLE_TIME_ZONE]);
    return token_is((struct token){TOKEN_WORD, name->at, name->length}, "SYSTEM ");
}

static struct evaluation latest(THD *thread) {
    struct evaluation kept;
    for (size_t i = 0; i < EVALUATION_VARIABLES; i++) {
        kept.values[i] = *session_value(thread, SESSION_EVALUATION + i);
    }
    return kept;
}

static struct text *periods_of(THD *thread) { return (struct text *)(uintptr_t)*session_value(thread, SESSION_EARLIER_EVALUATIONS); }

static size_t period_count(const struct text *periods) { return periods ? periods->length / sizeof(struct period) : 0; }

static void end_period(THD *thread, struct period period) {
    struct text *periods = periods_of(thread);
    if (!periods) {
        periods = calloc(1, sizeof *periods);
        *session_value(thread, SESSION_EARLIER_EVALUATIONS) = (uintptr_t)periods;
    }
    if (periods) {
        text_add(periods, &period, sizeof period);
    }
    *session_value(thread, SESSION_UNKNOWN_VARIABLES) |= !periods || periods->failed ? UINT_MAX : 0;
}

// IGNORE is among a statement's first three words, unless common table expressions come first. LOAD DATA LOCAL implies it.
static bool may_ignore_errors(THD *thread, uint64_t sql_mode) {
    const struct server_text query = server.query(thread);
    const struct statement statement = {query.at ? query.at : "", query.length, sql_mode, server.version};
    struct lexer lexer = lexer_begin(&statement);
    for (size_t words = token_is(lexer.token, "WITH ") ? SIZE_MAX : 3; words > 0 && !token_is(lexer.token, "IGNORE LOAD "); words--) {
        if (words == 1 || !lexer_advance(&lexer)) {
            return false;
        }
    }
    return true;
}

// Under these modes an expression that meets a zero date is NULL, and the running statement goes on.
static uint64_t modes_that_only_warn(THD *thread) {
    const uint64_t mode = *(const uint64_t *)server.session_place(server.variables[VARIABLE_SQL_MODE], thread);
    const bool is_strict = mode & (MODE_STRICT_TRANS_TABLES | MODE_STRICT_ALL_TABLES);
    return is_strict && !may_ignore_errors(thread, mode) ? 0 : mode & MODES_OF_ZERO_DATES;
}

static void note(THD *thread) {
    *session_value(thread, SESSION_MODES_THAT_ONLY_WARN) = modes_that_only_warn(thread);
    const struct evaluation now = read_values(thread);
    const struct evaluation before = latest(thread);
    const bool has_changed = memcmp(&now, &before, sizeof now) != 0;
    struct text *periods = periods_of(thread);
    if (!has_changed && !periods && !*session_value(thread, SESSION_UNKNOWN_VARIABLES)) {
        return;
    }
    const uint64_t position = server_cache_position(thread);
    if (position == 0) { // a transaction that has logged nothing ends without a hook
        *session_value(thread, SESSION_UNKNOWN_VARIABLES) = 0;
    }
    // ROLLBACK TO SAVEPOINT shortens the cache.
    for (size_t i = period_count(periods); i > 0 && ((struct period *)periods->at)[i - 1].end > position; i--) {
        ((struct period *)periods->at)[i - 1].end = position;
    }
    if (has_changed && position > 0) {
        end_period(thread, (struct period){position, before});
    }
    for (size_t i = 0; i < EVALUATION_VARIABLES; i++) {
        *session_value(thread, SESSION_EVALUATION + i) = now.values[i];
    }
}

// The rows of a trigger or function lie between those of the statement that runs it, and nothing tells them apart. A stored program has the
// sql_mode of its creation, which often differs from a session's in what it lets into a column; that alone is no reason to refuse.
// Appliers get the mode that allows zero dates, since under the other one an expression that meets such a date fails its statement.
// Where it does not fail the statement, no one mode fits all rows.
static void compare(THD *thread) {
    struct evaluation now = read_values(thread);
    *session_value(thread, SESSION_EVALUATION + VARIABLE_SQL_MODE) &= now.values[VARIABLE_SQL_MODE] | ~MODES_OF_ZERO_DATES;
    struct evaluation noted = latest(thread);
    uint64_t *only_warn = session_value(thread, SESSION_MODES_THAT_ONLY_WARN);
    *only_warn |= modes_that_only_warn(thread);
    uint64_t *unknown = session_value(thread, SESSION_UNKNOWN_VARIABLES);
    *unknown |= *only_warn & ~noted.values[VARIABLE_SQL_MODE] ? 1U << VARIABLE_SQL_MODE : 0;
    now.values[VARIABLE_SQL_MODE] &= MODES_OF_VALUES;
    noted.values[VARIABLE_SQL_MODE] &= MODES_OF_VALUES;
    for (size_t i = 0; i < EVALUATION_VARIABLES; i++) {
        *unknown |= (unsigned)(now.values[i] != noted.values[i]) << i;
    }
}

void evaluation_statement_begins(THD *thread, enum statement_kind kind, bool is_outermost) {
    uint64_t *running = session_value(thread, SESSION_RUNNING_STATEMENTS);
    if (is_outermost) {
        *running = 0;
    }
    if (kind != STATEMENT_CONTAINER && ++*running == 1) {
        *session_value(thread, SESSION_STATEMENT_WRITES) = false;
    }
}

// The server tells no end of a statement that a trigger or function runs, so all have ended now.
void evaluation_statement_ends(THD *thread, enum statement_kind kind) {
    uint64_t *running = session_value(thread, SESSION_RUNNING_STATEMENTS);
    if (kind != STATEMENT_CONTAINER && *running > 1 && *session_value(thread, SESSION_STATEMENT_WRITES)) {
        compare(thread);
    }
    *running = 0;
}

void evaluation_statement_writes(THD *thread) {
    uint64_t *writes = session_value(thread, SESSION_STATEMENT_WRITES);
    if (*writes && *session_value(thread, SESSION_RUNNING_STATEMENTS) > 1) {
        compare(thread);
    } else {
        note(thread);
    }
    *writes = true;
}

void evaluation_transaction_ends(THD *thread) {
    struct text *periods = periods_of(thread);
    if (periods) {
        text_free(periods);
        free(periods);
        *session_value(thread, SESSION_EARLIER_EVALUATIONS) = 0;
    }
    *session_value(thread, SESSION_UNKNOWN_VARIABLES) = 0;
}

unsigned evaluation_at(THD *thread, uint64_t position, struct evaluation *found) {
    const struct text *periods = periods_of(thread);
    size_t first = 0;
    for (size_t last = period_count(periods); first < last;) {
        const size_t middle = first + (last - first) / 2;
        if (((const struct period *)periods->at)[middle].end > position) {
            last = middle;
        } else {
            first = middle + 1;
        }
    }
    *found = first < period_count(periods) ? ((const struct period *)periods->at)[first].evaluation : latest(thread);
    if (!found->values[VARIABLE_TIME_ZONE]) { // no statement has said that it writes
        *found = read_values(thread);
    }
    return (unsigned)*session_value(thread, SESSION_UNKNOWN_VARIABLES);
}

void evaluation_annotate(const struct evaluation *evaluation, struct text *fields) {
    const uint64_t *values = evaluation->values;
    const struct server_text *zone = server_time_zone_name((const void *)(uintptr_t)values[VARIABLE_TIME_ZONE]);
    text_format(fields, "time_zone%c%.*s%c", 0, (int)zone->length, zone->at, 0);
    annotation_add_number(fields, "sql_mode", values[VARIABLE_SQL_MODE]);
    annotation_add_number(fields, "lc_time_names", ((const struct server_locale *)(uintptr_t)values[VARIABLE_LOCALE])->number);
    annotation_add_number(fields, "div_precision_increment", values[VARIABLE_DIVISION_DIGITS]);
    annotation_add_number(fields, "default_week_format", values[VARIABLE_WEEK_FORMAT]);
    annotation_add_number(fields, "block_encryption_mode", values[VARIABLE_ENCRYPTION_MODE]);
    annotation_add_number(fields, "max_allowed_packet", values[VARIABLE_PACKET_LIMIT]);
}
