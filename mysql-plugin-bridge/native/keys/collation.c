// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "collation.h"

uint64_t collation_hash(const struct collator *collator, const void *collation, struct bytes text) {
    // The older collations' hash is weak: short texts such as "a1" and "b0" often meet. They hardly do from two starts.
    uint64_t first = 1;
    uint64_t first_step = 4;
    uint64_t second = 0x9E3779B97F4A7C15;
    uint64_t second_step = 0xC2B2AE3D27D4EB4F;
    collator->hash(collation, text, &first, &first_step);
    collator->hash(collation, text, &second, &second_step);
    return first * 0xFF51AFD7ED558CCD + second;
}

// The server reads whole units, also beyond the end of a text that was cut within one.
size_t collation_unpadded_length(const struct collator *collator, const void *collation, struct bytes text, size_t unit) {
    enum { CHARACTER_BYTES_MAX = 4 };
    for (size_t cut = unit; cut <= CHARACTER_BYTES_MAX && cut <= text.length; cut += unit) {
        if (collator->compare(collation, (struct bytes){text.at, text.length - cut}, text) == 0) {
            text.length -= cut;
            cut = 0;
        }
    }
    return text.length;
}

size_t collation_trimmed_length(const struct collator *collator, const void *collation, struct bytes text, bool is_utf8) {
    const uint64_t blank = collation_hash(collator, collation, (struct bytes){(const uint8_t *)" ", 1});
    const uint64_t nothing = collation_hash(collator, collation, (struct bytes){text.at, 0});
    for (size_t start = text.length; start-- > 0;) {
        if (!is_utf8 || (text.at[start] & 0xC0) != 0x80) {
            const uint64_t last = collation_hash(collator, collation, (struct bytes){text.at + start, text.length - start});
            if (last != blank && last != nothing) {
                break;
            }
            text.length = start;
        }
    }
    return text.length;
}
