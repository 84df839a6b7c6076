// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server's own rules for texts that are equal. A `collation` is the server's record of one.
#ifndef CARILLON_KEYS_COLLATION_H
#define CARILLON_KEYS_COLLATION_H

#include "write_set/binlog.h"

struct collator {
    // It pads the shorter text if the collation does.
    int (*compare)(const void *collation, struct bytes a, struct bytes b);
    void (*hash)(const void *collation, struct bytes text, uint64_t *hash, uint64_t *step);
    // The bytes of the text's first characters. NULL: prefixes are only of UTF-8, or of characters of one byte.
    size_t (*prefix_length)(const void *collation, struct bytes text, size_t characters);
    bool hashes_as_it_pads; // the hash leaves out every last character that compares like a blank
};

uint64_t collation_hash(const struct collator *collator, const void *collation, struct bytes text);
// The length of the shortest beginning that equals the text. A hash leaves out trailing blanks, but not all that compares like them.
// Each character has a multiple of `unit` bytes.
size_t collation_unpadded_length(const struct collator *collator, const void *collation, struct bytes text, size_t unit);
// The length without the last characters that weigh as a blank or as nothing. The character set must have ASCII's blank.
size_t collation_trimmed_length(const struct collator *collator, const void *collation, struct bytes text, bool is_utf8);

#endif
