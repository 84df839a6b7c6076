// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Whether a statement should see what other nodes have committed. Statements that steer or watch a node must work while it is behind.
#ifndef CARILLON_READING_H
#define CARILLON_READING_H

#include "base/lexer.h"

enum reading {
    READS_DATA,    // or definitions
    READS_NOTHING, // by its text. If it locks a table all the same, it waits then
    READS_IN_TURN  // DDL, before which the plugin for MySQL catches up by itself
};

enum reading statement_reading(const struct statement *statement);

#endif
