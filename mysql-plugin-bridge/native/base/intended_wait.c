// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "intended_wait.h"

#include <stdatomic.h>

static _Atomic int waiting;

void intended_wait_begin(void) { waiting++; }

void intended_wait_end(void) { waiting--; }

bool intended_wait_is_on(void) { return waiting > 0; }
