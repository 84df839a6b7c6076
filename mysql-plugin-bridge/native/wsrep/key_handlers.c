// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "key_handlers.h"

#include "base/park.h"
#include "base/protections.h"
#include "base/provider.h"
#include "base/symbols.h"
#include "guard/server.h"
#include "key_column.h"
#include "keys/generated_keys.h"
#include "mariadb/rollback_request.h"
#include "mariadb/vtable.h"

#include <string.h>

enum { HA_ERR_FOUND_DUPP_KEY = 121, HA_ERR_RECORD_CHANGED = 123, HA_ERR_LOCK_DEADLOCK = 149, HA_ERR_AUTOINC_READ_FAILED = 166 };
enum { COM_STMT_BULK_EXECUTE = 250 };
// A statement and its triggers draw keys for so many tables at most.
enum { DRAWS_KEPT = 64 };

typedef void draw_method(struct handler *, uint64_t offset, uint64_t step, uint64_t count, uint64_t *first, uint64_t *reserved);
typedef int insert_method(struct handler *, void *row);
typedef int update_method(struct handler *, const void *old_row, void *row);

// The server's own methods of the class for InnoDB's tables, and of the one for partitioned tables.
static struct handler_class {
    void *const *methods;
    draw_method *draw;
    insert_method *insert;
    update_method *update;
} plain, partitioned;

static struct { int draw, insert, update; } index_of;
static struct provider *_Atomic served;
static void *(*current_session)(void);

struct draw {
    const struct handler *handler;
    struct drawn_keys keys;
    uint64_t refused; // the key of a row that has met another one. REPLACE writes it again as if the client had chosen it
};

static _Thread_local struct {
    int64_t applies;
    bool has_drawn;
    int64_t drew_after;
    size_t count;
    struct draw draws[DRAWS_KEPT]; // the latest first
} thread;

void key_handlers_follow_applier(int64_t seqno) { thread.applies = seqno; }

int64_t key_handlers_take_draw(void) {
    const bool has_drawn = thread.has_drawn;
    thread.has_drawn = false;
    return has_drawn ? thread.drew_after : INT64_MAX;
}

static const struct handler_class *class_of(const struct handler *handler) {
    return handler->methods == partitioned.methods ? &partitioned : &plain;
}

static size_t place_of_draw(const struct handler *handler) {
    size_t place = 0;
    while (place < thread.count && thread.draws[place].handler != handler) {
        place++;
    }
    return place;
}

static void keep_draw(const struct handler *handler, struct drawn_keys keys) {
    size_t place = place_of_draw(handler);
    place -= place == DRAWS_KEPT;
    thread.count += place == thread.count;
    memmove(thread.draws + 1, thread.draws, place * sizeof *thread.draws);
    thread.draws[0] = (struct draw){.handler = handler, .keys = keys};
}

// Only such a statement asks for all its keys at once. For a later request InnoDB would take spare keys for rows that are still to come,
// and reserve those without a look at its counter.
static bool statement_lists_its_rows(void) {
    void *session = current_session();
    if (!has_plugin()) {
        return mariadb_find() && mariadb.is_local(session) && mariadb_runs(session, "insert replace ") &&
               mariadb.protocol_command(session) != COM_STMT_BULK_EXECUTE;
    }
    int (*command_of)(const void *session) = symbol_address(SYMBOL_THD_SQL_COMMAND);
    const struct server_string *names = symbol_address(SYMBOL_SQL_STATEMENT_NAMES);
    const char *name = names[command_of(session)].at;
    return name && (strcmp(name, "insert") == 0 || strcmp(name, "replace") == 0);
}

static void draw(struct handler *handler, uint64_t offset, uint64_t step, uint64_t count, uint64_t *first, uint64_t *reserved) {
    struct provider *p = served;
    const void *column = p && !thread.applies ? key_column_of(handler) : NULL;
    if (!column) {
        class_of(handler)->draw(handler, offset, step, count, first, reserved);
        return;
    }
    if (!thread.has_drawn) {
        thread.drew_after = monitor_reached(&p->apply);
        thread.has_drawn = true;
    }
    const int64_t now = now_ns();
    struct key_skip skip = generated_keys_plan(handler->share, count, step, key_column_is_wide(column), now);
    if (skip.spare > 0 && !statement_lists_its_rows()) {
        skip.spare = 0;
    }
    class_of(handler)->draw(handler, offset, step, count + skip.spare, first, reserved);
    if (*first == UINT64_MAX) { // it has failed
        return;
    }
    if (skip.spare > 0 && *reserved == count + skip.spare && *first < UINT64_MAX - *reserved * step) {
        *first += generated_keys_skip(handler->share, skip, *first) * step;
        *reserved = count;
    }
    const uint64_t length = *reserved < (UINT64_MAX - *first) / step ? *reserved * step : UINT64_MAX - *first;
    keep_draw(handler, (struct drawn_keys){*first, *first + length, now});
}

// As after any conflict, MariaDB runs a statement outside of a transaction again by itself.
static int lose_conflict(void) {
    void *session = current_session();
    void (*roll_back)(void *session, int is_whole) = symbol_address(SYMBOL_MARK_TRANSACTION_TO_ROLLBACK);
    void (*abort_transaction)(void *session) = symbol_address(SYMBOL_WSREP_THD_SELF_ABORT);
    roll_back(session, 1);
    if (!has_plugin()) {
        abort_transaction(session);
    }
    return HA_ERR_LOCK_DEADLOCK;
}

// The server would ignore the row, or let it change the one that it has met. With snapshot isolation it gives another error.
static int judge(const struct handler *handler, const void *column, bool is_generated, int error) {
    const bool has_met_row = error == HA_ERR_FOUND_DUPP_KEY || error == HA_ERR_RECORD_CHANGED;
    const size_t place = has_met_row ? place_of_draw(handler) : thread.count;
    if (place == thread.count) {
        return error;
    }
    struct draw *own = &thread.draws[place];
    const uint64_t key = key_column_value(column);
    if (!is_generated && key != own->refused) {
        return error;
    }
    own->refused = key;
    if (!generated_keys_may_be_taken(handler->share, key, &own->keys)) {
        return error;
    }
    own->handler = NULL; // a later statement may name that key
    return lose_conflict();
}

static int insert(struct handler *handler, void *row) {
    const void *column = key_column_of(handler);
    const bool is_generated = column && !thread.applies && key_column_value(column) == 0;
    const int error = class_of(handler)->insert(handler, row);
    // MariaDB gives error 1467 to the victim of a deadlock that waits for the table's counter. Beside appliers that is a conflict.
    if (error == HA_ERR_AUTOINC_READ_FAILED && !has_plugin() && rollback_is_requested(current_session())) {
        return HA_ERR_LOCK_DEADLOCK;
    }
    if (column && thread.applies) {
        generated_keys_note_applied(handler->share, key_column_value(column), true, thread.applies, now_ns());
    }
    return error && column && !thread.applies ? judge(handler, column, is_generated, error) : error;
}

// The server may carry out REPLACE as an update, which then gives a row a generated key.
static int update(struct handler *handler, const void *old_row, void *row) {
    const void *column = key_column_of(handler);
    const int error = class_of(handler)->update(handler, old_row, row);
    if (column && thread.applies) {
        generated_keys_note_applied(handler->share, key_column_value(column), false, thread.applies, now_ns());
    }
    return error && column && !thread.applies ? judge(handler, column, false, error) : error;
}

static enum protection protection(void) { return has_plugin() ? PROTECTION_MYSQL_GENERATED_KEYS : PROTECTION_GENERATED_KEYS; }

// A method has the same index in all classes of handlers. MariaDB exports those of Aria, but not those of InnoDB.
bool key_handlers_prepare(struct provider *p) {
    if (!symbol_address(SYMBOL_HANDLER_VTABLE) || protection_is_off(protection())) {
        return false;
    }
    symbol_bind(&current_session, has_plugin() ? SYMBOL_THD_GET_CURRENT_THD : SYMBOL_CURRENT_THD);
    index_of.draw = vtable_index(SYMBOL_HANDLER_VTABLE, SYMBOL_HANDLER_DRAW);
    index_of.insert = vtable_index(SYMBOL_HANDLER_VTABLE, SYMBOL_HANDLER_INSERT);
    index_of.update = vtable_index(SYMBOL_HANDLER_VTABLE, SYMBOL_HANDLER_UPDATE);
    const bool works = index_of.draw >= 0 && index_of.insert >= 0 && index_of.update >= 0 && (plain.methods || key_column_find());
    protection_set(protection(), works);
    served = works ? p : NULL;
    return works;
}

static bool stand_in(struct handler_class *class, void *const *methods) {
    if (!methods) {
        return true; // the server runs without that engine
    }
    *class = (struct handler_class){methods, methods[index_of.draw], methods[index_of.insert], methods[index_of.update]};
    return vtable_put(methods + index_of.insert, insert) && vtable_put(methods + index_of.update, update) &&
           vtable_put(methods + index_of.draw, draw);
}

void key_handlers_install(struct provider *p) {
    static atomic_flag is_installed = ATOMIC_FLAG_INIT;
    if (served == p && !atomic_flag_test_and_set(&is_installed) &&
        !(stand_in(&plain, handler_methods_of_innodb()) && stand_in(&partitioned, handler_methods_of_partitions()))) {
        protection_turn_off(protection());
    }
}

void key_handlers_stop(const struct provider *p) {
    if (served == p) {
        served = NULL;
    }
}
