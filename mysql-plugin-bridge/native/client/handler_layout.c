// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "handler_layout.h"

#include "base/provider.h"
#include "mariadb/server_classes.h"
#include "mariadb/vtable.h"
#include "write_set/mixed.h"

#include <stdlib.h>
#include <string.h>

enum { HANDLER_WORDS = 2048, BLOCK_WORDS = 128, DECOY_WORDS = HANDLER_WORDS * BLOCK_WORDS, SPARE_WORDS = 8192, METHODS_MAX = 512 };
// One of these types of a table's lock is that of a shared read.
enum { FIRST_TABLE_LOCK = 3, LAST_TABLE_LOCK = 5 };
enum { TABLE_WORDS = 128, ROW_BYTES_MAX = 128 << 10, ROW_ID_BYTES = 6, PARTITION_BYTES = 2, UNWRITTEN = 0xA5 };

// Each word of the handler leads to a block of its own, and each word of the blocks to another place in zeros.
struct decoy {
    void *handler[HANDLER_WORDS];
    void *blocks[DECOY_WORDS + SPARE_WORDS];
    void *zeros[DECOY_WORDS + 2 * SPARE_WORDS];
};

static size_t name_word, cursor_word, lock_offset;
static _Atomic size_t rows_word; // in a table of MySQL; 0: it is not known yet
static int position_method;
static unsigned (*key_length)(void *const *table, unsigned index, uintptr_t parts_for_mysql, uintptr_t parts_for_mariadb);
static uint8_t zeros[ROW_BYTES_MAX];

static void prepare(struct decoy *decoy, void *const *methods) {
    for (size_t i = 0; i < HANDLER_WORDS; i++) {
        decoy->handler[i] = &decoy->blocks[i * BLOCK_WORDS];
    }
    for (size_t i = 0; i < DECOY_WORDS + SPARE_WORDS; i++) {
        decoy->blocks[i] = &decoy->zeros[i];
    }
    decoy->handler[0] = (void *)methods;
}

// The engine MEMORY names a row by an address, which it writes to where all handlers have their names.
static bool learn_name(struct decoy *decoy) {
    void *const *methods = server_class_methods("ha_heap");
    if (!methods) {
        return false;
    }
    prepare(decoy, methods);
    ((void (*)(void *, const void *))methods[position_method])(decoy->handler, decoy->zeros);
    int found = 0;
    for (size_t word = 1; word < HANDLER_WORDS; word++) {
        if (decoy->blocks[word * BLOCK_WORDS] != &decoy->zeros[word * BLOCK_WORDS]) {
            name_word = word;
            found++;
        }
    }
    return found == 1;
}

// InnoDB keeps the kind of lock in the handler's cursor. MariaDB has a copy behind it.
static bool learn_lock(struct decoy *decoy, void *const *methods, void *session, int table_lock) {
    const int store_lock = vtable_index(SYMBOL_HANDLER_VTABLE, SYMBOL_HANDLER_STORE_LOCK);
    if (store_lock < 0) {
        return false;
    }
    prepare(decoy, methods);
    ((void *(*)(void *, void *, void *, int))methods[store_lock])(decoy->handler, session, decoy->zeros, table_lock);
    for (size_t offset = 0; offset < DECOY_WORDS * sizeof(void *); offset += sizeof(uint32_t)) {
        uint32_t value;
        memcpy(&value, (char *)decoy->blocks + offset, sizeof value);
        if (value == ROW_LOCK_SHARED) {
            cursor_word = offset / (BLOCK_WORDS * sizeof(void *));
            lock_offset = offset % (BLOCK_WORDS * sizeof(void *));
            return true;
        }
    }
    return false;
}

bool handler_layout_learn(void *const *methods, void *session) {
    position_method = vtable_index(SYMBOL_HANDLER_VTABLE, SYMBOL_HANDLER_POSITION);
    struct decoy *decoy = position_method >= 0 && symbol_bind(&key_length, SYMBOL_CALCULATE_KEY_LENGTH) ? calloc(1, sizeof *decoy) : NULL;
    bool is_known = false;
    for (int table_lock = FIRST_TABLE_LOCK; decoy && !is_known && table_lock <= LAST_TABLE_LOCK; table_lock++) {
        is_known = learn_lock(decoy, methods, session, table_lock);
    }
    is_known = is_known && learn_name(decoy);
    free(decoy);
    return is_known;
}

static bool is_asked;

static void tell(void) { is_asked = true; }

static void ignore(void) {}

// MariaDB exports no such method, but a function that calls it. All words of the decoy lead to the decoy, whatever it stands for.
int handler_layout_unlock_method(void) {
    void (*unlock)(void *joined_table);
    if (!symbol_bind(&unlock, SYMBOL_UNLOCK_JOINED_ROW)) {
        return vtable_index(SYMBOL_HANDLER_VTABLE, SYMBOL_HANDLER_UNLOCK_ROW);
    }
    static void *methods[METHODS_MAX];
    static void *decoy[HANDLER_WORDS];
    for (size_t i = 0; i < HANDLER_WORDS; i++) {
        decoy[i] = i ? (void *)decoy : (void *)methods;
    }
    for (int candidate = 0; candidate < METHODS_MAX; candidate++) {
        for (int i = 0; i < METHODS_MAX; i++) {
            methods[i] = i == candidate ? (void *)tell : (void *)ignore;
        }
        is_asked = false;
        unlock(decoy);
        if (is_asked) {
            return candidate;
        }
    }
    return -1;
}

unsigned handler_row_lock(const struct handler *handler) {
    return *(const uint32_t *)(((char *const *)handler)[cursor_word] + lock_offset);
}

// The server may still need the name that it has asked for itself.
static void ask_for_name(struct handler *handler, const uint8_t *row, uint8_t *name) {
    uint8_t **place = (uint8_t **)handler + name_word;
    uint8_t *servers = *place;
    *place = name;
    ((void (*)(struct handler *, const uint8_t *))handler->methods[position_method])(handler, row);
    *place = servers;
}

// A table has two rows in memory, one behind the other. No statement uses the second one before the first.
void handler_note_row(const struct handler *handler, const void *row) {
    for (size_t word = 0; has_plugin() && !rows_word && word < TABLE_WORDS; word++) {
        if (handler->table[word] == row && (uintptr_t)handler->table[word + 1] - (uintptr_t)row - 1 < ROW_BYTES_MAX) {
            rows_word = word;
        }
    }
}

// MySQL names the table's first row, whichever one it is asked for. False: the name is not known.
static bool write_name(struct handler *handler, const uint8_t *row, uint8_t *name) {
    uint8_t *first = rows_word ? handler->table[rows_word] : NULL;
    if (!has_plugin() || row == first) {
        ask_for_name(handler, row, name);
        return true;
    }
    const size_t length = first ? (uintptr_t)handler->table[rows_word + 1] - (uintptr_t)first : 0;
    uint8_t *kept = length - 1 < ROW_BYTES_MAX && (row == zeros || row == first + length) ? malloc(length) : NULL;
    if (kept) {
        memcpy(kept, first, length);
        memcpy(first, row, length);
        ask_for_name(handler, first, name);
        memcpy(first, kept, length);
        free(kept);
    }
    return kept != NULL;
}

unsigned handler_key_length(const struct handler *handler, uintptr_t parts) { return key_length(handler->table, 0, parts, parts); }

// A row of zeros has a name of zeros, unless InnoDB names the rows by its own counter. That counter is 0 for the row of a sequence, which
// only a key of the same length and value could be taken for.
static bool may_be_named_by_counter(struct handler *handler, const void *row, size_t prefix) {
    uint8_t name[PARTITION_BYTES + ROW_NAME_BYTES_MAX];
    memset(name, 0, prefix + ROW_ID_BYTES);
    if (!write_name(handler, zeros, name) || memcmp(name + prefix, zeros, ROW_ID_BYTES) != 0) {
        return true;
    }
    memset(name, UNWRITTEN, prefix + ROW_ID_BYTES + 1);
    return !write_name(handler, row, name) || (memcmp(name + prefix, zeros, ROW_ID_BYTES) == 0 && name[prefix + ROW_ID_BYTES] == UNWRITTEN);
}

// The primary key is a table's first index. The server crashes if it is asked for that of a table without any.
struct row_naming handler_naming(struct handler *handler, const void *row, bool is_partitioned) {
    if (may_be_named_by_counter(handler, row, is_partitioned ? PARTITION_BYTES : 0)) {
        return (struct row_naming){0};
    }
    uint8_t name[PARTITION_BYTES + ROW_NAME_BYTES_MAX];
    const unsigned length = handler_key_length(handler, UINT32_MAX);
    name[length] = UNWRITTEN;
    if (is_partitioned) { // whose name may begin with the partition's number
        write_name(handler, zeros, name);
    }
    return (struct row_naming){(uint16_t)length, name[length] == UNWRITTEN ? 0 : PARTITION_BYTES};
}

uint64_t handler_name_row(struct handler *handler, struct row_naming naming, const void *row, const struct held_table *table) {
    uint8_t name[1 + PARTITION_BYTES + ROW_NAME_BYTES_MAX];
    if (naming.length == 0 || !write_name(handler, row, name + 1)) {
        return ROW_UNKNOWN;
    }
    name[naming.skipped] = KEY_OF_PRIMARY;
    return held_table_row(table, (wsrep_buf_t){name + naming.skipped, 1 + (size_t)naming.length});
}
