// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Lets the provider stand in for a virtual function of the server.
#ifndef CARILLON_VTABLE_H
#define CARILLON_VTABLE_H

#include "base/symbols.h"

// Puts `stand_in` where the class's table has `function`. It stays there, since the library is never unloaded. False: that is impossible.
bool vtable_replace(enum symbol table, enum symbol function, void *stand_in);
// The same for a known place in such a table.
bool vtable_put(void **slot, void *stand_in);

#endif
