// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "hidden_classes.h"

#include <fcntl.h>
#include <link.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { CLASS_NAME_BYTES = 64 };

struct search {
    char name[CLASS_NAME_BYTES]; // with its length before it, as compilers write it
    void **functions;
};

static const ElfW(Phdr) *segment_with(const struct dl_phdr_info *object, const void *address, size_t length) {
    for (int i = 0; i < object->dlpi_phnum; i++) {
        const ElfW(Phdr) *segment = &object->dlpi_phdr[i];
        const uintptr_t offset = (uintptr_t)address - object->dlpi_addr - segment->p_vaddr;
        if (segment->p_type == PT_LOAD && segment->p_flags & PF_R && offset < segment->p_filesz && length <= segment->p_filesz - offset) {
            return segment;
        }
    }
    return NULL;
}

// The second word of a type's description points to its name.
static bool describes(const struct dl_phdr_info *object, const char *const *type, const char *name) {
    return (uintptr_t)type % sizeof *type == 0 && segment_with(object, type, 2 * sizeof *type) &&
           segment_with(object, type[1], strlen(name) + 1) && strcmp(type[1], name) == 0;
}

// A table begins with a zero and the address of its type's description. All tables are in one segment, so a known one shows which.
static int search_object(struct dl_phdr_info *object, size_t size, void *context) {
    (void)size;
    struct search *search = context;
    char *known = symbol_address(SYMBOL_ARIA_HANDLER_VTABLE);
    const ElfW(Phdr) *segment = segment_with(object, known, sizeof(void *));
    if (!segment) {
        return 0;
    }
    const size_t before = (uintptr_t)known - object->dlpi_addr - segment->p_vaddr;
    void **end = (void **)known + (segment->p_filesz - before) / sizeof(void *);
    for (void **word = (void **)known - before / sizeof(void *); !search->functions && word + 2 < end; word++) {
        if (!word[0] && word[1] && describes(object, word[1], search->name)) {
            search->functions = word + 2;
        }
    }
    return 1;
}

void **hidden_class_functions(const char *name) {
    struct search search = {0};
    snprintf(search.name, sizeof search.name, "%zu%s", strlen(name), name);
    dl_iterate_phdr(search_object, &search);
    return search.functions;
}

void **hidden_class_place(void **functions, enum symbol function) {
    const void *address = symbol_address(function);
    for (size_t i = 0; functions && address && i < HIDDEN_CLASS_FUNCTIONS_MAX; i++) {
        if (functions[i] == address) {
            return functions + i;
        }
    }
    return NULL;
}

// Each answer is one digit of the offset.
size_t hidden_class_offset(enum symbol getter) {
    enum { OBJECT_BYTES = 64 << 10, BASE = 128 };
    uint8_t (*get)(void *object);
    uint8_t *object = symbol_bind(&get, getter) ? malloc(OBJECT_BYTES) : NULL;
    size_t offset = 0;
    for (size_t unit = 1; object && unit < OBJECT_BYTES; unit *= BASE) {
        for (size_t i = 0; i < OBJECT_BYTES; i++) {
            object[i] = (uint8_t)(i / unit % BASE + 1);
        }
        offset += (get(object) - 1u) * unit;
    }
    free(object);
    return offset < OBJECT_BYTES ? offset : 0;
}

// The kernel answers a bad address with an error, and not with a signal.
bool hidden_class_peek(const void *address, void *copy, size_t length) {
    int ends[2];
    if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0) {
        return false;
    }
    const bool is_read = write(ends[1], address, length) == (ssize_t)length && read(ends[0], copy, length) == (ssize_t)length;
    close(ends[0]);
    close(ends[1]);
    return is_read;
}
