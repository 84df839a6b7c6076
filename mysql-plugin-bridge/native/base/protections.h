// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Which of the protections in needs.def are off, because the server lacks a symbol or has failed a probe. Any thread may call these
// functions. A program that is neither MariaDB nor MySQL needs no protection, so none is off there.
#ifndef CARILLON_PROTECTIONS_H
#define CARILLON_PROTECTIONS_H

#include <stdbool.h>

struct provider;
struct text;

enum protection {
#define PROTECTION(name, server, necessity, consequence) PROTECTION_##name,
#define SYMBOL(constant, names, protections)
#include "needs.def"
    PROTECTION_COUNT
};

// Notes the result of a probe at run time. A protection whose symbol is missing stays off.
void protection_set(enum protection protection, bool works);
static inline void protection_turn_off(enum protection protection) { protection_set(protection, false); }
// The operator has turned the protection off by name, so the node starts without it.
void protection_waive(enum protection protection);
bool protection_is_off(enum protection protection);
// Logs each protection that is off. Returns false if one of them is required.
bool protections_allow_start(const struct provider *p);
// Appends one line for each protection that is off: its name, a tab, and the consequence in whole sentences.
void protections_describe_off(struct text *out);

#endif
