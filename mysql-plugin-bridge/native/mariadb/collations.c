// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "collations.h"

#include "base/symbols.h"

#include <string.h>

enum { UTF8MB3_BIN = 83, UTF8MB4_BIN = 46, UTF8MB4_GENERAL_CI = 45, CHARACTER_BYTES_MAX = 4 };
// Their hashes differ for some texts that they take for equal.
enum { LATIN2_CZECH_CS = 2, TIS620_THAI_CI = 18, TIS620_THAI_NOPAD_CI = 1042 };

// MariaDB 12.2 and later hash into such a record. It has room for more members than theirs.
struct hasher {
    uint64_t hash;
    uint64_t step;
    uint64_t others[14];
};

// A collation has two tables of functions: those of its character set, and its own.
struct method {
    size_t table; // its place in the collation
    size_t slot;
};

static struct {
    const void *(*numbered)(unsigned number, unsigned long flags);
    struct hasher (*new_hasher)(void);
    struct method compare, hash, prefix_length;
    size_t widths; // the place of the shortest character's bytes, which those of the longest follow
} server;

static void *pointer_at(const void *record, size_t place) {
    void *pointer;
    memcpy(&pointer, (const char *)record + place, sizeof pointer);
    return pointer;
}

static unsigned number_at(const void *record, size_t place) {
    unsigned number;
    memcpy(&number, (const char *)record + place, sizeof number);
    return number;
}

static void bind_method(void *function, const void *collation, struct method method) {
    const void *address = pointer_at(pointer_at(collation, method.table), method.slot);
    memcpy(function, &address, sizeof address);
}

static int compare(const void *collation, struct bytes a, struct bytes b) {
    int (*function)(const void *collation, const uint8_t *a, size_t a_length, const uint8_t *b, size_t b_length);
    bind_method(&function, collation, server.compare);
    return function(collation, a.at, a.length, b.at, b.length);
}

static void hash(const void *collation, struct bytes text, uint64_t *value, uint64_t *step) {
    if (server.new_hasher) {
        void (*function)(struct hasher *hasher, const void *collation, const uint8_t *text, size_t length);
        bind_method(&function, collation, server.hash);
        struct hasher hasher = server.new_hasher();
        hasher.hash = *value;
        hasher.step = *step;
        function(&hasher, collation, text.at, text.length);
        *value = hasher.hash;
    } else {
        void (*function)(const void *collation, const uint8_t *text, size_t length, uint64_t *value, uint64_t *step);
        bind_method(&function, collation, server.hash);
        function(collation, text.at, text.length, value, step);
    }
}

// For a shorter text the server names a place behind its end.
static size_t prefix_length(const void *collation, struct bytes text, size_t characters) {
    size_t (*function)(const void *collation, const uint8_t *begin, const uint8_t *end, size_t characters);
    bind_method(&function, collation, server.prefix_length);
    const size_t length = function(collation, text.at, text.at + text.length, characters);
    return length < text.length ? length : text.length;
}

const struct collator mariadb_collator = {.compare = compare, .hash = hash, .prefix_length = prefix_length, .hashes_as_it_pads = true};

const void *collation_numbered(unsigned number) {
    return number == LATIN2_CZECH_CS || number == TIS620_THAI_CI || number == TIS620_THAI_NOPAD_CI ? NULL : server.numbered(number, 0);
}

size_t collation_narrowest(const void *collation) { return number_at(collation, server.widths); }

size_t collation_widest(const void *collation) { return number_at(collation, server.widths + sizeof(unsigned)); }

static struct bytes bytes_of(const char *text) { return (struct bytes){(const uint8_t *)text, strlen(text)}; }

bool collation_is_of_utf8(const void *collation) { return prefix_length(collation, bytes_of("\u20ac\u20ac"), 1) == strlen("\u20ac"); }

// A wide blank has its zeros before or behind it.
bool collation_pads(const void *collation) {
    static const uint8_t blank[2 * CHARACTER_BYTES_MAX - 1] = {[CHARACTER_BYTES_MAX - 1] = ' '};
    const size_t width = collation_narrowest(collation);
    const struct bytes nothing = {blank, 0};
    return compare(collation, (struct bytes){blank + CHARACTER_BYTES_MAX - width, width}, nothing) == 0 ||
           compare(collation, (struct bytes){blank + CHARACTER_BYTES_MAX - 1, width}, nothing) == 0;
}

static bool find_pointer(enum symbol record, enum symbol target, size_t *place) {
    for (*place = 0; *place + sizeof(void *) <= symbol_size(record); *place += sizeof(void *)) {
        if (symbol_address(target) && pointer_at(symbol_address(record), *place) == symbol_address(target)) {
            return true;
        }
    }
    return false;
}

// The server exports some collations, their tables and their functions. So their addresses show the places.
static bool find_method(enum symbol collation, enum symbol table, enum symbol function, struct method *method) {
    return find_pointer(collation, table, &method->table) && find_pointer(table, function, &method->slot);
}

static bool has_widths(const void *collation, size_t widest) {
    return collation && collation_narrowest(collation) == 1 && collation_widest(collation) == widest;
}

static bool find_widths(void) {
    const size_t size = symbol_size(SYMBOL_LATIN1);
    for (server.widths = 0; server.widths + 2 * sizeof(unsigned) <= size; server.widths += sizeof(unsigned)) {
        if (has_widths(symbol_address(SYMBOL_LATIN1), 1) && has_widths(collation_numbered(UTF8MB3_BIN), 3) &&
            has_widths(collation_numbered(UTF8MB4_BIN), 4)) {
            return true;
        }
    }
    return false;
}

static bool is_one_key(const void *collation, const char *a, const char *b) {
    return collation_hash(&mariadb_collator, collation, bytes_of(a)) == collation_hash(&mariadb_collator, collation, bytes_of(b));
}

static bool passes_probe(const void *collation) {
    return collation && compare(collation, bytes_of("a"), bytes_of("\u00c4 ")) == 0 && is_one_key(collation, "a", "\u00c4 ") &&
           compare(collation, bytes_of("a"), bytes_of("b")) < 0 && !is_one_key(collation, "a", "b") &&
           prefix_length(collation, bytes_of("\u00c4bc"), 2) == 3;
}

bool collations_find(void) {
    symbol_bind(&server.new_hasher, SYMBOL_NEW_HASHER);
    return symbol_bind(&server.numbered, SYMBOL_CHARSET_NUMBERED) &&
           find_method(SYMBOL_LATIN1, SYMBOL_LATIN1_FUNCTIONS, SYMBOL_LATIN1_COMPARE, &server.compare) &&
           find_method(SYMBOL_LATIN1, SYMBOL_LATIN1_FUNCTIONS, SYMBOL_LATIN1_HASH, &server.hash) &&
           find_method(SYMBOL_UTF8MB4, SYMBOL_UTF8MB4_FUNCTIONS, SYMBOL_UTF8MB4_PREFIX_LENGTH, &server.prefix_length) && find_widths() &&
           passes_probe(collation_numbered(UTF8MB4_GENERAL_CI));
}
