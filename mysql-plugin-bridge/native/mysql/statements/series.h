// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What one series of MySQL reads otherwise than another, or not at all: docs/internals/mysql.md, "Groups of several series".
#ifndef CARILLON_MYSQL_SERIES_H
#define CARILLON_MYSQL_SERIES_H

#include "base/lexer.h"

enum { MYSQL_8_4 = 80400, MYSQL_9_7 = 90700 };

// Versions as the server counts them, such as 80402.
struct version_range {
    int oldest;
    int newest;
};

struct series_difference {
    struct token word; // where the statement has it
    const char *what;  // for the client, behind that word
    bool is_silent;    // the newer server would run an older server's statement without an error, and with another result
};

static inline int series_of(int version) { return version / 100; }
static inline bool series_differ(struct version_range versions) { return series_of(versions.oldest) != series_of(versions.newest); }
static inline bool series_span(struct version_range versions, int version) {
    return versions.oldest < version && version <= versions.newest;
}

// Whether servers of these versions may not all run the DDL alike. `database` is the session's. Of several differences a silent
// one is found, or else the first.
bool series_find_difference(const struct statement *statement, const char *database, struct version_range versions,
                            struct series_difference *found);
// Adds the functions and operators of the expression whose results depend on the series. They make an expression again.
void series_add_changed_words(const struct statement *expression, struct text *words);
// Whether servers of these versions may compute other values by such words.
bool series_find_changed_word(const char *words, struct version_range versions, struct series_difference *found);

#endif
