// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Durations as people write them: Galera's periods of ISO 8601, seconds, or numbers with units. The sidecar reads the same ones
// (DurationText); test/durations.h holds both to it.
#include "options.h"

#include "provider.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

// 31 years: whoever wants more wants for ever, and a time after it must still be a number.
#define LONGEST (1000000000LL * SECOND)

#define DAY_MS 86400000
#define BLANKS " \t\n\v\f\r"

struct number {
    int64_t whole;
    int64_t billionths;
};

static bool is_digit(char c) { return c >= '0' && c <= '9'; }

// Takes a number; false where there is none.
static bool take_number(const char **at, struct number *number) {
    const char *p = *at;
    bool any = false;
    *number = (struct number){0, 0};
    for (; is_digit(*p); p++, any = true) {
        number->whole = number->whole > LONGEST / 10 ? LONGEST : number->whole * 10 + (*p - '0');
    }
    if (*p == '.' || *p == ',') {
        int64_t place = SECOND / 10;
        for (p++; is_digit(*p); p++, any = true) {
            number->billionths += (*p - '0') * place;
            place /= 10;
        }
    }
    *at = any ? p : *at;
    return any;
}

// Takes the "a" of "a day" as the number 1.
static bool take_article(const char **at, struct number *number) {
    const size_t length = strncasecmp(*at, "a ", 2) == 0 ? 1 : strncasecmp(*at, "an ", 3) == 0 ? 2 : 0;
    *number = (struct number){1, 0};
    *at += length;
    return length > 0;
}

static int64_t at_most_longest(int64_t ns) { return ns > LONGEST ? LONGEST : ns; }

static int64_t times(struct number number, int64_t unit_ms) {
    const int64_t unit = unit_ms * (SECOND / 1000);
    return number.whole > LONGEST / unit ? LONGEST : at_most_longest(number.whole * unit + number.billionths * unit_ms / 1000);
}

// The milliseconds of a unit, or 0 if the word is none.
static int64_t unit_named(const char *word, size_t length) {
    static const struct {
        int64_t ms;
        const char *names[6];
    } units[] = {{1, {"ms"}},
                 {1000, {"s", "sec", "secs", "second", "seconds"}},
                 {60000, {"m", "min", "mins", "minute", "minutes"}},
                 {3600000, {"h", "hr", "hrs", "hour", "hours"}},
                 {DAY_MS, {"d", "day", "days"}},
                 {7 * DAY_MS, {"w", "ws", "week", "weeks"}}};
    for (size_t i = 0; i < sizeof units / sizeof units[0]; i++) {
        for (const char *const *name = units[i].names; *name; name++) {
            if (strlen(*name) == length && strncasecmp(word, *name, length) == 0) {
                return units[i].ms;
            }
        }
    }
    return 0;
}

static bool begins_time(const char *at) { return (*at == 'T' || *at == 't') && is_digit(at[1]); }

// Adds up numbers with their units. In a period, H, M and S stand behind the T, since P1M is a month.
static int64_t sum(const char *at, bool is_period) {
    int64_t total = 0;
    bool is_time = false;
    do {
        if (is_period && !is_time && begins_time(at)) {
            is_time = true;
            at++;
        }
        struct number number;
        if (!take_number(&at, &number) && !take_article(&at, &number)) {
            return -1;
        }
        at += strspn(at, BLANKS);
        size_t length = 0;
        while (isalpha((unsigned char)at[length]) && !begins_time(at + length)) {
            length++;
        }
        const int64_t unit_ms = unit_named(at, length);
        if (!unit_ms || (is_period && length == 1 && (unit_ms < DAY_MS) != is_time)) {
            return -1;
        }
        total = at_most_longest(total + times(number, unit_ms));
        at += length + (at[length] == ',');
        at += strspn(at, BLANKS);
        at += strncasecmp(at, "and ", 4) == 0 ? 4 : 0;
    } while (*at);
    return total;
}

int64_t options_duration(const char *text) {
    struct number number;
    const char *at = text;
    if (!take_number(&at, &number)) {
        return *text == 'P' || *text == 'p' ? sum(text + 1, true) : sum(text, false);
    }
    if ((*at == 'e' || *at == 'E') && (is_digit(at[1]) || ((at[1] == '-' || at[1] == '+') && is_digit(at[2])))) {
        char *end;
        const double seconds = strtod(text, &end); // as a server prints what it has as a double
        return *end ? -1 : seconds > LONGEST / SECOND ? LONGEST : (int64_t)(seconds * SECOND + 0.5);
    }
    return at[strspn(at, BLANKS)] ? sum(text, false) : times(number, 1000);
}
