// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Finds a class of the server by its run-time type information. That also reaches the classes whose symbols the server does not export:
// those of built-in plugins, and those that link-time optimisation hides.
#ifndef CARILLON_SERVER_CLASSES_H
#define CARILLON_SERVER_CLASSES_H

#include "base/symbols.h"

// What the objects of that class point to, or NULL.
void *const *server_class_methods(const char *name);
// The place of `function` among those methods, or -1.
int server_class_index(const char *name, enum symbol function);
// Puts `stand_in` in that place, and the address of `function` into `original`. False: that is impossible.
bool server_class_replace(const char *name, enum symbol function, void *original, void *stand_in);
// Where an object of a class with several bases has that one, or -1.
ptrdiff_t server_class_offset(const char *name, const char *base);

#endif
