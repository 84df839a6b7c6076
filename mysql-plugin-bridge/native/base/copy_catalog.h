// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The catalog by which a copy is compared with its source: docs/internals/copies.md. It has a line for each object, in any order, with
// the object's name, a tab, and a value that stands for its definition.
#ifndef CARILLON_COPY_CATALOG_H
#define CARILLON_COPY_CATALOG_H

#include "text.h"

// The value of something that a copy may have or lack.
#define COPY_CATALOG_OPTIONAL "optional"

// A joiner exits when so many snapshots in a row have differed.
enum { COPY_ATTEMPTS = 3 };

// Destroys both catalogs. True: `why` names the first difference, and counts the others.
bool copy_catalog_differs(char *of_source, char *of_copy, struct text *why);

#endif
