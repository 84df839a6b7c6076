// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "key_step.h"

#include "base/led_variable.h"
#include "base/protections.h"
#include "base/provider.h"
#include "base/symbols.h"
#include "key_handlers.h"
#include "keys/generated_keys.h"
#include "write_set/mixed.h"

#include <stdlib.h>
#include <string.h>

// MariaDB itself knows this proto_ver, and the plugin for MySQL those below PROTOCOL_WITH_KEY_RULES.
enum { PROTOCOL_OF_MARIADB = 4 };

static bool follows_rules;
static _Atomic bool is_per_member = true;

// With wsrep_auto_increment_control MariaDB overwrites both variables at each view and at each statement. So that switch is kept off, and
// the system variable is led to `shown`. SET GLOBAL then cannot turn it on, and an endpoint of release 1.0.0 still finds it on, which makes
// that endpoint keep the step that a session's driver has read.
static struct {
    pthread_mutex_t *lock;
    char *in_force;
    char shown;
    struct led_variable variable;
    unsigned long *step, *offset;
    unsigned long configured_step, configured_offset;
} control;

static unsigned long *global_value(const char *name) {
    unsigned long *(*value_of)(void *variable, void *session, const void *base) = symbol_address(SYMBOL_SYS_VAR_GLOBAL_VALUE);
    void *(*find)(const char *name, size_t length) = symbol_address(SYMBOL_INTERN_FIND_SYS_VAR);
    void *variable = find(name, strlen(name));
    return variable ? value_of(variable, NULL, NULL) : NULL;
}

static bool find_control(void) {
    control.lock = symbol_address(SYMBOL_LOCK_GLOBAL_SYSTEM_VARIABLES);
    control.in_force = symbol_address(SYMBOL_WSREP_AUTO_INCREMENT_CONTROL);
    control.step = global_value("auto_increment_increment");
    control.offset = global_value("auto_increment_offset");
    if (!control.step || !control.offset || !led_variable_find(&control.variable, "wsrep_auto_increment_control", control.in_force)) {
        return false;
    }
    control.configured_step = *control.step;
    control.configured_offset = *control.offset;
    return true;
}

// Open sessions keep their values when the control ends, since their drivers may have read the step.
static void set_per_member(bool is) {
    if (atomic_exchange(&is_per_member, is) == is || !control.variable.distance) {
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
    led_variable_lead(control.variable, is ? control.in_force : &control.shown);
    pthread_mutex_unlock(control.lock);
}

// Some of MariaDB's own tests expect the keys that Galera gives. The variable is for them.
void key_step_start(struct provider *p) {
    if (!key_handlers_prepare(p) || getenv("CARILLON_TEST_WITH_OFFSETS")) {
        return;
    }
    if (!has_plugin() && !control.variable.distance && !find_control()) {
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
