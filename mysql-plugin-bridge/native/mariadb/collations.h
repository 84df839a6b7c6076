// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// MariaDB's collations. Its records of them differ from series to series, so the places of their members are found at run time.
#ifndef CARILLON_COLLATIONS_H
#define CARILLON_COLLATIONS_H

#include "keys/collation.h"

extern const struct collator mariadb_collator;

// Call it once before the others. False: the server's collations work otherwise than these functions expect.
bool collations_find(void);
// NULL: the server does not know that number, or equal texts can have different hashes in that collation.
const void *collation_numbered(unsigned number);
// The bytes of the shortest and of the longest character.
size_t collation_narrowest(const void *collation);
size_t collation_widest(const void *collation);
bool collation_is_of_utf8(const void *collation);
// False for NO PAD.
bool collation_pads(const void *collation);

#endif
