// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Stands in for the methods by which InnoDB's handlers draw keys and write rows, and so applies the rules of generated_keys.h.
#ifndef CARILLON_KEY_HANDLERS_H
#define CARILLON_KEY_HANDLERS_H

#include <stdbool.h>
#include <stdint.h>

struct provider;

// Returns whether the server has all that this needs.
bool key_handlers_prepare(struct provider *p);
// Call it before the server takes clients, in a thread that has a session. The engines must be open.
void key_handlers_install(struct provider *p);
void key_handlers_stop(const struct provider *p);

// The calling thread is about to apply that write set, or with 0 has done so.
void key_handlers_follow_applier(int64_t seqno);
// How far the server was when the calling thread drew keys, if it has done that since its last call. Otherwise INT64_MAX.
int64_t key_handlers_take_draw(void);

#endif
