// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "symbols.h"

#include "provider.h"

#include <dlfcn.h>
#include <link.h>
#include <string.h>

enum { NAMES_BYTES = 192, PROTECTIONS_BYTES = 256 };

// The doctor reads this array from the library's file, as texts with zeros between them. So it holds no pointer, and no empty text.
EXPORT const struct symbol_row {
    char names[NAMES_BYTES];
    char protections[PROTECTIONS_BYTES];
} carillon_symbols[SYMBOL_COUNT] = {
#define PROTECTION(name, server, necessity, consequence)
#define SYMBOL(constant, names, protections) {names "\0", #protections "\0"},
#include "needs.def"
};

static struct found_symbol {
    void *address;
    bool has_newest_name;
} found[SYMBOL_COUNT];

static void look_up_all(void) {
    for (int symbol = 0; symbol < SYMBOL_COUNT; symbol++) {
        char names[NAMES_BYTES];
        memcpy(names, carillon_symbols[symbol].names, sizeof names);
        for (char *rest = names; rest && !found[symbol].address;) {
            const char *name = strsep(&rest, " ");
            void *address = dlsym(RTLD_DEFAULT, name);
            found[symbol] = (struct found_symbol){address, address && name == names};
        }
    }
}

static const struct found_symbol *find(enum symbol symbol) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, look_up_all);
    return &found[symbol];
}

void *symbol_address(enum symbol symbol) { return find(symbol)->address; }

bool symbol_bind(void *pointer, enum symbol symbol) {
    void *address = symbol_address(symbol);
    memcpy(pointer, &address, sizeof address);
    return address != NULL;
}

bool symbol_has_newest_name(enum symbol symbol) { return find(symbol)->has_newest_name; }

size_t symbol_size(enum symbol symbol) {
    const void *address = symbol_address(symbol);
    Dl_info place;
    void *entry = NULL;
    return address && dladdr1(address, &place, &entry, RTLD_DL_SYMENT) && entry ? ((const ElfW(Sym) *)entry)->st_size : 0;
}

const char *symbol_names(enum symbol symbol) { return carillon_symbols[symbol].names; }

bool server_is_debug_build(void) {
    const char *version = symbol_address(SYMBOL_SERVER_VERSION);
    return version && strstr(version, "-debug");
}
