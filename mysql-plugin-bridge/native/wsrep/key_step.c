// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "key_step.h"

#include "base/protections.h"
#include "base/provider.h"
#include "base/symbols.h"
#include "key_handlers.h"
#include "keys/generated_keys.h"
#include "write_set/mixed.h"

#include <stdlib.h>
#include <string.h>

// A view has the least proto_ver of its members. MariaDB itself knows the first of these, and the plugin for MySQL those between.
enum { PROTOCOL_OF_MARIADB = 4, PROTOCOL_WITH_KEY_RULES = 7 };
enum { VARIABLE_WORDS = 48 };

static bool follows_rules;
static _Atomic bool is_per_member = true;

// With wsrep_auto_increment_control MariaDB overwrites both variables at each view and at each statement. So that switch is kept off, and
// the system variable is led to `shown`. SET GLOBAL then cannot turn it on, and an endpoint of release 1.0.0 still finds it on, which makes
// that endpoint keep the step that a session's driver has read.
static struct {
    pthread_mutex_t *lock;
    char *globals;
    char *in_force;
    char shown;
    intptr_t *distance; // of the system variable's value from `globals`
    unsigned long *step, *offset;
    unsigned long configured_step, configured_offset;
} control;

static void *find_variable(const char *name) {
    void *(*find)(const char *name, size_t length) = symbol_address(SYMBOL_INTERN_FIND_SYS_VAR);
    return find(name, strlen(name));
}

static unsigned long *global_value(const char *name) {
    unsigned long *(*value_of)(void *variable, void *session, const void *base) = symbol_address(SYMBOL_SYS_VAR_GLOBAL_VALUE);
    void *variable = find_variable(name);
    return variable ? value_of(variable, NULL, NULL) : NULL;
}

static intptr_t distance_of(const char *value) { return (intptr_t)value - (intptr_t)control.globals; }

static bool find_control(void) {
    control.lock = symbol_address(SYMBOL_LOCK_GLOBAL_SYSTEM_VARIABLES);
    control.globals = symbol_address(SYMBOL_GLOBAL_SYSTEM_VARIABLES);
    control.in_force = symbol_address(SYMBOL_WSREP_AUTO_INCREMENT_CONTROL);
    control.step = global_value("auto_increment_increment");
    control.offset = global_value("auto_increment_offset");
    intptr_t *variable = control.step && control.offset ? find_variable("wsrep_auto_increment_control") : NULL;
    for (size_t word = 0; variable && word < VARIABLE_WORDS; word++) {
        if (variable[word] == distance_of(control.in_force)) {
            control.configured_step = *control.step;
            control.configured_offset = *control.offset;
            control.distance = &variable[word];
            return true;
        }
    }
    return false;
}

// Open sessions keep their values when the control ends, since their drivers may have read the step.
static void set_per_member(bool is) {
    if (atomic_exchange(&is_per_member, is) == is || !control.distance) {
        return;
    }
    pthread_mutex_lock(control.lock);
    if (is) {
        *control.in_force = control.shown;
    } else {
        control.shown = *control.in_force;
        *control.in_force = false;
    }
    if (!is && control.shown) {
        *control.step = control.configured_step;
        *control.offset = control.configured_offset;
    }
    *control.distance = distance_of(is ? control.in_force : &control.shown);
    pthread_mutex_unlock(control.lock);
}

// Some of MariaDB's own tests expect the keys that Galera gives. The variable is for them.
void key_step_start(struct provider *p) {
    if (!key_handlers_prepare(p) || getenv("CARILLON_TEST_WITH_OFFSETS")) {
        return;
    }
    if (!has_plugin() && !control.distance && !find_control()) {
        protection_turn_off(PROTECTION_GENERATED_KEYS);
        return;
    }
    follows_rules = true;
    p->args.proto_ver = PROTOCOL_WITH_KEY_RULES;
    set_per_member(false);
}

void key_step_follow(const wsrep_view_info_t *view) {
    if (follows_rules && view->my_idx >= 0) {
        generated_keys_set_members((uint32_t)view->my_idx, (uint32_t)view->memb_num);
        set_per_member(view->proto_ver < PROTOCOL_WITH_KEY_RULES);
    }
}

bool key_step_is_per_member(void) { return is_per_member; }

int key_step_protocol_for_server(const struct provider *p, int protocol) {
    const int known = has_plugin() && !p->mixed->is_on ? PROTOCOL_WITH_KEY_RULES - 1 : PROTOCOL_OF_MARIADB;
    return protocol > known && (has_plugin() || server_is_mariadb()) ? known : protocol;
}
