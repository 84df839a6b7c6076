// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// MariaDB puts the text of each statement before its rows (binlog_annotate_row_events). The INSERT of a dump would so travel, and be
// logged, twice. People need only its beginning.
#ifndef CARILLON_STATEMENT_TEXTS_H
#define CARILLON_STATEMENT_TEXTS_H

#include <stddef.h>
#include <stdint.h>

enum { STATEMENT_TEXT_MAX = 512 }; // carillon log shows 400 characters

// Cuts each text in the events, and closes the gaps. Returns their new length.
size_t statement_texts_cut(uint8_t *events, size_t length);

#endif
