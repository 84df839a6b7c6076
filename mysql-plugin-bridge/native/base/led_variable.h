// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Leads a global system variable to other memory. SET GLOBAL and SHOW then use that, while the server obeys the former place.
#ifndef CARILLON_LED_VARIABLE_H
#define CARILLON_LED_VARIABLE_H

#include <stdbool.h>
#include <stdint.h>

struct led_variable {
    intptr_t *distance; // of its value from global_system_variables; NULL: it was not found
};

// `value` is where the variable has its value now. False: the server has no such variable.
bool led_variable_find(struct led_variable *variable, const char *name, const void *value);
void led_variable_lead(struct led_variable variable, const void *value);

#endif
