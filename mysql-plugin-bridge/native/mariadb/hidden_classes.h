// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Finds what the server exports no symbol for: the table of a class's virtual functions, and the members of an object.
#ifndef CARILLON_HIDDEN_CLASSES_H
#define CARILLON_HIDDEN_CLASSES_H

#include "base/symbols.h"

enum { HIDDEN_CLASS_FUNCTIONS_MAX = 512 };

// The virtual functions of the class with this name, as its objects point to them. NULL: the server has no such class.
void **hidden_class_functions(const char *name);
// The place of `function` among those. NULL if it has none, or if `functions` is NULL.
void **hidden_class_place(void **functions, enum symbol function);
// The offset of the byte that `getter` returns for an object of at most 64 KiB in which no byte is zero. 0: it is not known.
size_t hidden_class_offset(enum symbol getter);
// Copies at most a page from an address that may be no pointer at all. False: the memory cannot be read.
bool hidden_class_peek(const void *address, void *copy, size_t length);

#endif
