// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The only way to the server's functions and variables. needs.def lists them.
#ifndef CARILLON_SYMBOLS_H
#define CARILLON_SYMBOLS_H

#include <stdbool.h>
#include <stddef.h>

enum symbol {
#define PROTECTION(name, server, necessity, consequence)
#define SYMBOL(constant, names, protections) SYMBOL_##constant,
#include "needs.def"
    SYMBOL_COUNT
};

// Returns NULL if the server exports none of the symbol's names.
void *symbol_address(enum symbol symbol);
// Stores the address in the pointer at `pointer`, which may be one to a function. Returns whether the server has the symbol.
bool symbol_bind(void *pointer, enum symbol symbol);
// Tells whether the server has the symbol under its first name, for callers whose symbol has changed its type with its name.
bool symbol_has_newest_name(enum symbol symbol);
// Returns the bytes of a variable, or 0 if the server lacks it.
size_t symbol_size(enum symbol symbol);
// Returns the symbol's names, with blanks between them.
const char *symbol_names(enum symbol symbol);

// Test drivers, MySQL and other programs load the library, too.
static inline bool server_is_mariadb(void) { return symbol_address(SYMBOL_MARK_OF_MARIADB) != NULL; }
// Such a server asserts how its functions are called.
bool server_is_debug_build(void);

#endif
