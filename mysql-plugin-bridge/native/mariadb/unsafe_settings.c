// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A joining node applies write sets before its server runs queries, so the provider reads the server's objects for system variables. Their
// layout changes between series. The provider therefore searches the object of wsrep_mode for addresses that it knows.
#include "unsafe_settings.h"

#include "base/protections.h"
#include "base/provider.h"
#include "base/symbols.h"

#include <string.h>

enum { ER_WRONG_VALUE_FOR_VAR = 1231, OBJECT_WORDS = 48, FLAGS_MAX = 64 };

// Write sets do not carry the rows that a foreign key cascades to, so each applier must cascade by itself.
static const char SKIPS_CASCADES[] = "APPLIER_SKIP_FK_CHECKS_IN_IST";
static const char BINLOG_ENGINE[] = "binlog_storage_engine";

// The beginning of the server's TYPELIB.
struct flag_names {
    unsigned count;
    const char *title;
    const char *const *names;
};

// The beginning of the server's set_var.
struct assignment {
    void *methods;
    void *variable;
    void *expression;
    int scope;
    uint64_t flags;
};

static uint64_t unsafe_flag;

static void **find_variable(const char *name) {
    void **(*find)(const char *name, size_t length);
    return symbol_bind(&find, SYMBOL_INTERN_FIND_SYS_VAR) ? find(name, strlen(name)) : NULL;
}

// Returns which word of the object holds the symbol's address, or -1.
static int slot_of(void *const *variable, enum symbol symbol) {
    const void *address = symbol_address(symbol);
    for (int slot = 0; variable && address && slot < OBJECT_WORDS; slot++) {
        if (variable[slot] == address) {
            return slot;
        }
    }
    return -1;
}

// The list of names is a member of the object, and the first pointer into the object behind the value's address leads to it.
static const struct flag_names *find_flag_names(void *const *mode, int value_slot) {
    for (int slot = value_slot + 1; slot < OBJECT_WORDS; slot++) {
        if ((uintptr_t)mode[slot] - (uintptr_t)mode < OBJECT_WORDS * sizeof *mode) {
            const struct flag_names *flags = mode[slot];
            const bool is_list = flags->count > 0 && flags->count <= FLAGS_MAX && flags->names;
            return is_list && strcmp(flags->names[0], "STRICT_REPLICATION") == 0 ? flags : NULL;
        }
    }
    return NULL;
}

// The server calls this in place of its own check, when it has turned names or a number into flags. True refuses the assignment.
static bool refuses_mode(void *variable, void *session, const struct assignment *assignment) {
    if (assignment->flags & unsafe_flag) {
        void (*raise_error)(unsigned error, const char *format, unsigned long flags, ...);
        if (symbol_bind(&raise_error, SYMBOL_MY_PRINTF_ERROR)) {
            raise_error(ER_WRONG_VALUE_FOR_VAR, "Carillon refuses %s in wsrep_mode: a node that catches up would keep the children of "
                        "deleted rows. Leave that flag out", 0, SKIPS_CASCADES);
        }
        return true;
    }
    bool (*server_refuses)(void *variable, void *session, const struct assignment *assignment);
    return symbol_bind(&server_refuses, SYMBOL_WSREP_MODE_CHECK) && server_refuses(variable, session, assignment);
}

static bool guard_mode(const struct provider *p, void **mode, int value_slot) {
    const struct flag_names *flags = find_flag_names(mode, value_slot);
    for (unsigned i = 0; flags && i < flags->count; i++) {
        unsafe_flag |= strcmp(flags->names[i], SKIPS_CASCADES) == 0 ? 1ULL << i : 0;
    }
    if (*(const uint64_t *)mode[value_slot] & unsafe_flag) {
        provider_log(p, WSREP_LOG_ERROR, "This node does not start with %s in wsrep_mode: while it catches up it would keep the children "
                     "of deleted rows, and the nodes would differ. Remove that flag from my.cnf", SKIPS_CASCADES);
        return false;
    }
    const int check_slot = slot_of(mode, SYMBOL_WSREP_MODE_CHECK);
    if (unsafe_flag && check_slot >= 0) {
        mode[check_slot] = (void *)refuses_mode; // the library is never unloaded
    } else if (unsafe_flag || !flags) {
        protection_turn_off(PROTECTION_UNSAFE_SETTINGS);
    }
    return true;
}

// This variable cannot change while the server runs.
static bool allows_binlog_engine(const struct provider *p, int value_slot) {
    void *const *variable = find_variable(BINLOG_ENGINE);
    const char *const *engine = variable ? variable[value_slot] : NULL;
    if (engine && *engine && **engine) {
        provider_log(p, WSREP_LOG_ERROR, "This node does not start with %s=%s: MariaDB does not support a binary log in a storage engine "
                     "on the nodes of a cluster. Remove that option from my.cnf", BINLOG_ENGINE, *engine);
        return false;
    }
    return true;
}

bool unsafe_settings_guard(const struct provider *p) {
    if (!server_is_mariadb()) {
        return true;
    }
    void **mode = find_variable("wsrep_mode");
    const int value_slot = slot_of(mode, SYMBOL_WSREP_MODE);
    if (value_slot < 0) {
        protection_turn_off(PROTECTION_UNSAFE_SETTINGS);
        return true;
    }
    return guard_mode(p, mode, value_slot) && allows_binlog_engine(p, value_slot);
}
