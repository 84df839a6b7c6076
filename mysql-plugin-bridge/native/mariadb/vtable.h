// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Lets the provider stand in for a virtual function of the server.
#ifndef CARILLON_VTABLE_H
#define CARILLON_VTABLE_H

#include "base/symbols.h"

// Puts `stand_in` where the class's table has `function`. It stays there, since the library is never unloaded. False: that is impossible.
bool vtable_replace(enum symbol table, enum symbol function, void *stand_in);
// What the objects of that class point to. NULL: the server does not export the table.
void *const *vtable_methods(enum symbol table);
// The place of `function` among those methods, or -1.
int vtable_index(enum symbol table, enum symbol function);
// As vtable_replace, for a place among the methods of any class.
bool vtable_put(void *const *slot, void *stand_in);

#endif
