// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server calls the provider neither between a DDL statement and the write of its position, nor between that write and a flush. So the
// only place to stop that write is InnoDB's function set_checkpoint, which the server calls through the engine's table of functions, the
// handlerton. The layout of that table changes between versions, and so a probe finds the slot.
#include "checkpoint.h"

#include "base/frames.h"
#include "base/protections.h"
#include "base/symbols.h"
#include "xid.h"

#include <link.h>
#include <pthread.h>
#include <stdatomic.h>

enum { ENGINE_MYISAM = 9, ENGINE_INNODB = 12, CANDIDATES_MAX = 8 };
// It is slot 35 in MariaDB 10.11, and 53 in 11.8. The many functions for transactions stand before the first of these.
enum { FIRST_SLOT = 30, LAST_SLOT = 60 };

// No function of a handlerton has more arguments, so each can be called as one of this type.
typedef void *engine_function(void *, void *, void *, void *, void *, void *);

static struct {
    bool (*get)(struct xid *xid);
    bool (*set)(struct xid *xid);
    bool (*flush)(void);
    void (*restore_count)(void);
    _Atomic(engine_function *) *slot; // NULL: it was not found
    int candidate;                    // that which has turned out to be set_checkpoint
    // Other threads may still be in a stand-in after its slot was restored, so each candidate has its own.
    engine_function *originals[CANDIDATES_MAX];
} server;

static _Thread_local struct {
    bool (*may_write)(void *argument);
    void *argument;
} guard;

static void *intercept(int candidate, void *a, void *b, void *c, void *d, void *e, void *f) {
    // The server has read the slot with a plain load. On arm64 the load of the original could overtake that one, and find NULL.
#ifndef __SANITIZE_THREAD__ // it knows no fences
    atomic_thread_fence(memory_order_acquire);
#endif
    return !guard.may_write || guard.may_write(guard.argument) ? server.originals[candidate](a, b, c, d, e, f) : NULL;
}

#define STAND_IN(n) \
    static void *stand_in_##n(void *a, void *b, void *c, void *d, void *e, void *f) { return intercept(n, a, b, c, d, e, f); }
STAND_IN(0) STAND_IN(1) STAND_IN(2) STAND_IN(3) STAND_IN(4) STAND_IN(5) STAND_IN(6) STAND_IN(7)

static engine_function *const stand_ins[CANDIDATES_MAX] = {stand_in_0, stand_in_1, stand_in_2, stand_in_3,
                                                           stand_in_4, stand_in_5, stand_in_6, stand_in_7};

static int has_as_code(struct dl_phdr_info *object, size_t size, void *address) {
    (void)size;
    for (int i = 0; i < object->dlpi_phnum; i++) {
        const ElfW(Phdr) *segment = &object->dlpi_phdr[i];
        if (segment->p_type == PT_LOAD && segment->p_flags & PF_X &&
            (uintptr_t)address - object->dlpi_addr - segment->p_vaddr < segment->p_memsz) {
            return 1;
        }
    }
    return 0;
}

// set_checkpoint stands between abort_transaction and get_checkpoint. InnoDB has all three, and MyISAM none.
static bool is_candidate(void *const *innodb, void *const *myisam, int slot) {
    for (int i = slot - 1; i <= slot + 1; i++) {
        if (myisam[i] || !dl_iterate_phdr(has_as_code, innodb[i])) {
            return false;
        }
    }
    return true;
}

static bool note_probe(void *is_hit) {
    *(bool *)is_hit = true;
    return false;
}

// InnoDB ignores the empty XID that it gets if the slot is another one.
static bool probe(_Atomic(engine_function *) *slot, int candidate) {
    bool is_hit = false;
    server.originals[candidate] = *slot;
    *slot = stand_ins[candidate];
    guard.may_write = note_probe;
    guard.argument = &is_hit;
    server.set(&(struct xid){.format = -1});
    guard.may_write = NULL;
    guard.argument = NULL;
    *slot = server.originals[candidate];
    return is_hit;
}

static bool find_functions(void) {
    return symbol_bind(&server.get, SYMBOL_WSREP_GET_SE_CHECKPOINT) && symbol_bind(&server.set, SYMBOL_WSREP_SET_SE_CHECKPOINT) &&
           symbol_bind(&server.restore_count, SYMBOL_WSREP_INIT_GTID);
}

static void find_slot(void) {
    void **(*engine)(void *thread, int type);
    *(void **)&engine = symbol_address(SYMBOL_HA_RESOLVE_BY_LEGACY_TYPE);
    *(void **)&server.flush = symbol_address(SYMBOL_HA_FLUSH_LOGS);
    if (!find_functions() || !engine || !server.flush) {
        return;
    }
    void **innodb = engine(NULL, ENGINE_INNODB);
    void **myisam = engine(NULL, ENGINE_MYISAM);
    for (int slot = FIRST_SLOT; innodb && myisam && slot <= LAST_SLOT && server.candidate < CANDIDATES_MAX; slot++) {
        if (is_candidate(innodb, myisam, slot)) {
            if (probe((_Atomic(engine_function *) *)&innodb[slot], server.candidate)) {
                server.slot = (_Atomic(engine_function *) *)&innodb[slot];
                return;
            }
            server.candidate++;
        }
    }
}

bool checkpoint_guard(bool (*may_write)(void *argument), void *argument) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, find_slot);
    if (server.slot) {
        guard.may_write = may_write;
        guard.argument = argument;
        *server.slot = stand_ins[server.candidate];
    } else {
        protection_turn_off(PROTECTION_LONG_DDL);
    }
    return server.slot != NULL;
}

void checkpoint_unguard(void) {
    if (guard.may_write) {
        guard.may_write = NULL;
        *server.slot = server.originals[server.candidate];
    }
}

int64_t checkpoint_seqno(void) {
    struct xid xid = {.format = -1};
    server.get(&xid);
    return xid_is_position(&xid) ? (int64_t)get_u64((const uint8_t *)xid.data + XID_SEQNO) : WSREP_SEQNO_UNDEFINED;
}

bool checkpoint_advance(const wsrep_gtid_t *position) {
    struct xid xid = {.format = -1};
    server.get(&xid);
    uint8_t *data = (uint8_t *)xid.data;
    if (!xid_is_position(&xid) || data[XID_VERSION] != 'f' ||
        memcmp(data + XID_UUID, position->uuid.data, sizeof position->uuid.data) != 0) {
        return false;
    }
    put_u64(data + XID_SEQNO, (uint64_t)position->seqno);
    put_u64(data + XID_COUNT, get_u64(data + XID_COUNT) + 1);
    server.set(&xid);
    return checkpoint_seqno() == position->seqno;
}

bool checkpoint_flush(void) { return !server.flush || !server.flush(); }

void checkpoint_restore_count(void) { server.restore_count(); }

bool checkpoint_set_count(uint32_t server_id, uint64_t count) {
    struct xid xid = {.format = -1};
    if (find_functions()) {
        server.get(&xid);
    }
    uint8_t *data = (uint8_t *)xid.data;
    if (!xid_is_position(&xid) || data[XID_VERSION] != 'f') {
        return false;
    }
    put_u32(data + XID_SERVER_ID, server_id);
    put_u64(data + XID_COUNT, count);
    server.set(&xid);
    server.restore_count();
    return true;
}
