// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "led_variable.h"

#include "symbols.h"

#include <string.h>

enum { VARIABLE_WORDS = 48 };

static intptr_t distance_of(const void *value) { return (intptr_t)value - (intptr_t)symbol_address(SYMBOL_GLOBAL_SYSTEM_VARIABLES); }

bool led_variable_find(struct led_variable *variable, const char *name, const void *value) {
    intptr_t *(*find)(const char *name, size_t length);
    intptr_t *words = symbol_bind(&find, SYMBOL_INTERN_FIND_SYS_VAR) ? find(name, strlen(name)) : NULL;
    for (size_t word = 0; words && word < VARIABLE_WORDS; word++) {
        if (words[word] == distance_of(value)) {
            variable->distance = &words[word];
            return true;
        }
    }
    return false;
}

void led_variable_lead(struct led_variable variable, const void *value) { *variable.distance = distance_of(value); }
