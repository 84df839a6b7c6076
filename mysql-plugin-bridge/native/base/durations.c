// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Durations as people write them: Galera's periods of ISO 8601, seconds, or a number with a unit. The sidecar reads the same ones
// (DurationText); test/durations.h holds both to it.
#include "options.h"

#include "provider.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

// 31 years: whoever wants more wants for ever, and a time after it must still be a number.
#define LONGEST (1000000000LL * SECOND)

static bool is_digit(char c) { return c >= '0' && c <= '9'; }

// Takes a number of seconds, in nanoseconds; false where there is none.
static bool take_number(const char **at, int64_t *ns) {
    const char *p = *at;
    bool any = false;
    int64_t whole = 0;
    for (; is_digit(*p); p++, any = true) {
        whole = whole * 10 + (*p - '0');
        whole = whole > LONGEST / SECOND ? LONGEST / SECOND : whole;
    }
    int64_t part = 0;
    if (*p == '.' || *p == ',') {
        int64_t place = SECOND / 10;
        for (p++; is_digit(*p); p++, any = true) {
            part += (*p - '0') * place;
            place /= 10;
        }
    }
    *ns = whole * SECOND + part;
    *at = p;
    return any;
}

static int64_t times(int64_t ns, int64_t factor) { return ns > LONGEST / factor ? LONGEST : ns * factor; }

static int64_t with_unit(const char *text) {
    static const struct {
        const char *name;
        int seconds;
    } units[] = {{"", 1}, {"s", 1}, {"sec", 1}, {"m", 60}, {"min", 60}, {"h", 3600}, {"d", 86400}};
    int64_t ns;
    const char *at = text;
    if (!take_number(&at, &ns)) {
        return -1;
    }
    if ((*at == 'e' || *at == 'E') && (is_digit(at[1]) || ((at[1] == '-' || at[1] == '+') && is_digit(at[2])))) {
        char *end;
        const double seconds = strtod(text, &end); // as a server prints what it has as a double
        return *end ? -1 : seconds > LONGEST / SECOND ? LONGEST : (int64_t)(seconds * SECOND + 0.5);
    }
    at += strspn(at, " \t");
    if (strcasecmp(at, "ms") == 0) {
        return ns / 1000;
    }
    for (size_t i = 0; i < sizeof units / sizeof units[0]; i++) {
        if (strcasecmp(at, units[i].name) == 0) {
            return times(ns, units[i].seconds);
        }
    }
    return -1;
}

// P1DT2H3M4.5S: each part at most once, in this order, and only seconds have a fraction.
static int64_t period(const char *at) {
    static const char units[] = "DHMS";
    static const int seconds[] = {86400, 3600, 60, 1};
    int64_t total = -1;
    int next = 0;
    bool time = false;
    while (*at) {
        if (!time && toupper((unsigned char)*at) == 'T') {
            time = true;
            next = 1;
            at++;
            if (!*at) {
                return -1;
            }
        }
        const char *from = at;
        int64_t ns;
        if (!is_digit(*at) || !take_number(&at, &ns) || !*at) {
            return -1;
        }
        const char *unit = strchr(units + next, toupper((unsigned char)*at));
        const int nth = unit ? (int)(unit - units) : 0;
        if (!unit || (nth > 0) != time || (nth < 3 && strspn(from, "0123456789") != (size_t)(at - from))) {
            return -1;
        }
        total = (total < 0 ? 0 : total) + times(ns, seconds[nth]);
        total = total > LONGEST ? LONGEST : total;
        next = nth + 1;
        at++;
    }
    return total;
}

int64_t options_duration(const char *text) { return text[0] == 'P' || text[0] == 'p' ? period(text + 1) : with_unit(text); }
