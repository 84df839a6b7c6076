// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "row_order.h"

#include <stdlib.h>
#include <string.h>

enum { LISTED_DIGITS = 16, HEXADECIMAL = 16 };

struct placed_row {
    uint64_t hash;
    uint32_t place;
};

void row_order_add(struct row_order *rows, const char *hash) {
    text_add(&rows->hashes, &(uint64_t){strtoull(hash, NULL, HEXADECIMAL)}, sizeof(uint64_t));
}

size_t row_order_count(const struct row_order *rows) { return rows->hashes.length / sizeof(uint64_t); }

static uint64_t hash_at(const struct row_order *rows, size_t place) {
    uint64_t hash;
    memcpy(&hash, rows->hashes.at + place * sizeof hash, sizeof hash);
    return hash;
}

void row_order_write(const struct row_order *rows, struct text *list) {
    list->failed |= rows->hashes.failed;
    for (size_t place = 0; place < row_order_count(rows); place++) {
        text_format(list, "%016llx", (unsigned long long)hash_at(rows, place));
    }
}

static int compare(const void *one, const void *other) {
    const struct placed_row *a = one;
    const struct placed_row *b = other;
    return a->hash != b->hash ? (a->hash > b->hash) - (a->hash < b->hash) : (a->place > b->place) - (a->place < b->place);
}

static struct placed_row *sort_own(const struct row_order *rows) {
    const size_t count = row_order_count(rows);
    struct placed_row *sorted = calloc(count + 1, sizeof *sorted);
    if (sorted) {
        for (size_t place = 0; place < count; place++) {
            sorted[place] = (struct placed_row){hash_at(rows, place), (uint32_t)place};
        }
        qsort(sorted, count, sizeof *sorted, compare);
    }
    return sorted;
}

static struct placed_row *sort_listed(const char *list, size_t count) {
    struct placed_row *sorted = calloc(count + 1, sizeof *sorted);
    if (sorted) {
        for (size_t place = 0; place < count; place++) {
            char digits[LISTED_DIGITS + 1] = "";
            memcpy(digits, list + place * LISTED_DIGITS, LISTED_DIGITS);
            sorted[place] = (struct placed_row){strtoull(digits, NULL, HEXADECIMAL), (uint32_t)place};
        }
        qsort(sorted, count, sizeof *sorted, compare);
    }
    return sorted;
}

uint32_t *row_order_rank(const struct row_order *rows, const char *list) {
    const size_t count = row_order_count(rows);
    const size_t listed_count = strspn(list, "0123456789abcdef") / LISTED_DIGITS;
    struct placed_row *own = sort_own(rows);
    struct placed_row *listed = sort_listed(list, listed_count);
    uint32_t *ranks = own && listed && !rows->hashes.failed ? calloc(count + 1, sizeof *ranks) : NULL;
    size_t next = 0;
    for (size_t i = 0; ranks && i < count; i++) {
        const uint64_t hash = own[i].hash;
        while (next < listed_count && listed[next].hash < hash) {
            next++;
        }
        ranks[own[i].place] = next < listed_count && listed[next].hash == hash ? listed[next++].place : (uint32_t)(listed_count + i);
    }
    free(own);
    free(listed);
    return ranks;
}

bool row_order_ascends(const uint32_t *ranks, size_t count) {
    bool ascends = true;
    for (size_t i = 1; i < count; i++) {
        ascends &= ranks[i - 1] < ranks[i];
    }
    return ascends;
}

void row_order_free(struct row_order *rows) { text_free(&rows->hashes); }
