// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "server_classes.h"

#include "vtable.h"

#include <link.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

// The layouts in this file are those of the Itanium ABI for C++, which amd64 and arm64 share.
enum { NAME_MAX_BYTES = 96, OFFSET_SHIFT = 8, BASES_MAX = 4 };

struct type {
    const void *methods;
    const char *name;
    unsigned flags, base_count; // these and the rest only for a class with several bases
    struct {
        const struct type *type;
        long offset_and_flags;
    } bases[];
};

struct program {
    uintptr_t base;
    const ElfW(Phdr) *segments;
    int count;
    void *const *words, *const *end; // the constants that hold addresses
};

// The first object is the program itself.
static int note_program(struct dl_phdr_info *object, size_t size, void *context) {
    (void)size;
    struct program *program = context;
    *program = (struct program){object->dlpi_addr, object->dlpi_phdr, object->dlpi_phnum, NULL, NULL};
    for (int i = 0; i < program->count; i++) {
        if (program->segments[i].p_type == PT_GNU_RELRO) {
            const uintptr_t start = (program->base + program->segments[i].p_vaddr) & -sizeof(void *);
            memcpy(&program->words, &start, sizeof start);
            program->end = program->words + program->segments[i].p_memsz / sizeof(void *);
        }
    }
    return 1;
}

static bool is_in_segment(const struct program *program, const void *address, size_t bytes, unsigned flags) {
    for (const ElfW(Phdr) *segment = program->segments; segment < program->segments + program->count; segment++) {
        const uintptr_t offset = (uintptr_t)address - program->base - segment->p_vaddr;
        if (segment->p_type == PT_LOAD && offset < segment->p_memsz && bytes <= segment->p_memsz - offset) {
            return (segment->p_flags & (flags | PF_W)) == flags;
        }
    }
    return false;
}

static const struct type *find_type(struct program *program, const char *name) {
    char mangled[NAME_MAX_BYTES];
    const size_t bytes = (size_t)snprintf(mangled, sizeof mangled, "%zu%s", strlen(name), name) + 1;
    dl_iterate_phdr(note_program, program);
    for (void *const *word = program->words; word && word + 1 < program->end; word++) {
        if (is_in_segment(program, word[1], bytes, PF_R) && memcmp(word[1], mangled, bytes) == 0) {
            return (const struct type *)word;
        }
    }
    return NULL;
}

// A zero and the class's type come before its methods.
void *const *server_class_methods(const char *name) {
    struct program program;
    const struct type *type = find_type(&program, name);
    for (void *const *word = program.words; type && word + 2 < program.end; word++) {
        if (!word[0] && word[1] == type && is_in_segment(&program, word[2], 1, PF_X)) {
            return word + 2;
        }
    }
    return NULL;
}

int server_class_index(const char *name, enum symbol function) {
    void *const *methods = server_class_methods(name);
    struct program program;
    dl_iterate_phdr(note_program, &program);
    for (int index = 0; methods && methods + index < program.end && is_in_segment(&program, methods[index], 1, PF_X); index++) {
        if (methods[index] == symbol_address(function)) {
            return index;
        }
    }
    return -1;
}

bool server_class_replace(const char *name, enum symbol function, void *original, void *stand_in) {
    const int index = server_class_index(name, function);
    return index >= 0 && symbol_bind(original, function) && vtable_put(server_class_methods(name) + index, stand_in);
}

ptrdiff_t server_class_offset(const char *name, const char *base) {
    struct program program;
    const struct type *type = find_type(&program, name);
    const struct type *wanted = find_type(&program, base);
    for (unsigned i = 0; type && wanted && type->base_count <= BASES_MAX && i < type->base_count; i++) {
        if (type->bases[i].type == wanted) {
            return type->bases[i].offset_and_flags >> OFFSET_SHIFT;
        }
    }
    return -1;
}
