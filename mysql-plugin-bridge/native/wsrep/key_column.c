// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The layout of the server's TABLE changes between releases. To learn it, the provider gives handler::update_auto_increment a table whose
// words all lead to decoys. That function begins by asking the column for its value, and the decoy that is asked tells its word.
#include "key_column.h"

#include "base/symbols.h"
#include "mariadb/vtable.h"

#include <pthread.h>
#include <setjmp.h>
#include <stdlib.h>

enum { TABLE_WORDS = 1024, METHODS_MAX = 512, PADDING_BYTES = 64 << 10 };

struct column {
    void *const *methods;
};

struct decoys {
    struct handler handler;
    char zeros[PADDING_BYTES]; // the rest of the handler, and its share
    void *table[TABLE_WORDS];
    struct column columns[TABLE_WORDS];
    char more_zeros[PADDING_BYTES]; // one of the columns also stands for the session
    void *methods[METHODS_MAX];
};

static jmp_buf answered;
static const struct column *asked;
static size_t column_word;
static int value_method;
static const void *methods_of_int, *methods_of_bigint;

static void tell_who_is_asked(const struct column *column) {
    asked = column;
    longjmp(answered, 1);
}

// This has its own thread, since a debug build of the server keeps a record of each thread's calls, which the jump spoils.
static void *probe(void *handler) {
    int (*update)(void *handler);
    if (symbol_bind(&update, SYMBOL_UPDATE_AUTO_INCREMENT)) {
        if (setjmp(answered) == 0) {
            update(handler);
        }
    }
    return NULL;
}

bool key_column_find(void) {
    value_method = vtable_index(SYMBOL_INT_FIELD_VTABLE, SYMBOL_INT_FIELD_VALUE);
    methods_of_int = vtable_methods(SYMBOL_INT_FIELD_VTABLE);
    methods_of_bigint = vtable_methods(SYMBOL_BIGINT_FIELD_VTABLE);
    struct decoys *decoys = value_method >= 0 && value_method < METHODS_MAX ? calloc(1, sizeof *decoys) : NULL;
    if (!decoys) {
        return false;
    }
    for (size_t i = 0; i < METHODS_MAX; i++) {
        decoys->methods[i] = (void *)tell_who_is_asked;
    }
    for (size_t i = 0; i < TABLE_WORDS; i++) {
        decoys->columns[i].methods = decoys->methods;
        decoys->table[i] = &decoys->columns[i];
    }
    decoys->handler = (struct handler){decoys->methods, decoys->zeros, decoys->table};
    asked = NULL;
    pthread_t thread;
    if (pthread_create(&thread, NULL, probe, &decoys->handler) == 0) {
        pthread_join(thread, NULL);
    }
    const size_t word = ((uintptr_t)asked - (uintptr_t)decoys->columns) / sizeof *decoys->columns;
    free(decoys);
    column_word = word + 1; // that word is set only during an insert, and the next one for as long as the table is open
    return word < TABLE_WORDS;
}

const void *key_column_of(const struct handler *handler) { return handler->table[column_word]; }

uint64_t key_column_value(const void *column) {
    uint64_t (*value_of)(const void *column) = ((const struct column *)column)->methods[value_method];
    return value_of(column);
}

bool key_column_is_wide(const void *column) {
    const void *methods = ((const struct column *)column)->methods;
    return methods == methods_of_int || methods == methods_of_bigint;
}
