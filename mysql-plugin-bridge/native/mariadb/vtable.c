// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "vtable.h"

#include <link.h>
#include <stdint.h>
#include <sys/mman.h>
#include <unistd.h>

static uintptr_t page_of(uintptr_t address) { return address & -(uintptr_t)getpagesize(); }

// The loader protects the pages of this segment after it has filled them, but not the last one if that also holds variables.
static int has_as_protected(struct dl_phdr_info *object, size_t size, void *address) {
    (void)size;
    for (int i = 0; i < object->dlpi_phnum; i++) {
        const ElfW(Phdr) *segment = &object->dlpi_phdr[i];
        const uintptr_t start = object->dlpi_addr + segment->p_vaddr;
        if (segment->p_type == PT_GNU_RELRO && (uintptr_t)address >= start && (uintptr_t)address < page_of(start + segment->p_memsz)) {
            return 1;
        }
    }
    return 0;
}

// Two words that are no methods come first.
void *const *vtable_methods(enum symbol table) {
    void *const *words = symbol_address(table);
    return words ? words + 2 : NULL;
}

int vtable_index(enum symbol table, enum symbol function) {
    void *const *methods = vtable_methods(table);
    const void *wanted = symbol_address(function);
    const int count = wanted ? (int)(symbol_size(table) / sizeof *methods) - 2 : 0;
    for (int index = 0; index < count; index++) {
        if (methods[index] == wanted) {
            return index;
        }
    }
    return -1;
}

bool vtable_put(void *const *slot, void *stand_in) {
    void *page = (char *)slot - (uintptr_t)slot % (uintptr_t)getpagesize();
    if (mprotect(page, 1, PROT_READ | PROT_WRITE) != 0) {
        return false;
    }
    *(void *_Atomic *)slot = stand_in;
    if (dl_iterate_phdr(has_as_protected, (void *)slot)) {
        mprotect(page, 1, PROT_READ);
    }
    return true;
}

bool vtable_replace(enum symbol table, enum symbol function, void *stand_in) {
    const int index = vtable_index(table, function);
    return index >= 0 && vtable_put(vtable_methods(table) + index, stand_in);
}
