// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "handler.h"

#include "base/provider.h"
#include "vtable.h"

enum { ENGINE_INNODB = 12, MEM_ROOT_WORDS = 64, MEM_ROOT_BLOCK_BYTES = 8 << 10 };

// MariaDB exports no symbol of InnoDB. It makes a handler without a table, too, when it drops one. This one stays until the server exits.
static void *const *methods_of_engine(void *engine) {
    static void *memory[MEM_ROOT_WORDS];
    void (*prepare)(unsigned instrument, void *memory, size_t block, size_t first_block, unsigned long flags) =
        symbol_address(SYMBOL_INIT_ALLOC_ROOT);
    const struct handler *(*create)(void *share, void *memory, void *engine) = symbol_address(SYMBOL_GET_NEW_HANDLER);
    prepare(0, memory, MEM_ROOT_BLOCK_BYTES, 0, 0);
    const struct handler *handler = engine ? create(NULL, memory, engine) : NULL;
    return handler ? handler->methods : NULL;
}

void *const *handler_methods_of_innodb(void) {
    if (has_plugin()) {
        return vtable_methods(SYMBOL_HANDLER_VTABLE);
    }
    void *(*engine_of_type)(void *session, int type) = symbol_address(SYMBOL_HA_RESOLVE_BY_LEGACY_TYPE);
    void *(*current_session)(void) = symbol_address(SYMBOL_CURRENT_THD);
    return methods_of_engine(engine_of_type(current_session(), ENGINE_INNODB));
}

void *const *handler_methods_of_partitions(void) {
    void *const *engine = symbol_address(SYMBOL_PARTITION_ENGINE);
    return has_plugin() ? vtable_methods(SYMBOL_PARTITIONS_VTABLE) : methods_of_engine(*engine);
}
