// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Provider options: the text of all, and the few that the provider needs itself.
#ifndef CARILLON_OPTIONS_H
#define CARILLON_OPTIONS_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// No option, but the way by which `carillon check` asks for a hold, and `carillon alter` for a lease.
#define HOLD_OPTION "carillon.hold"

// The values of carillon.strict_mode.
enum strictness { STRICTNESS_ENFORCING, STRICTNESS_PERMISSIVE, STRICTNESS_OFF };

struct options {
    pthread_mutex_t lock;
    char *text;
    char *for_sidecar; // the server's own options, as the next sidecar is told them
    _Atomic int64_t causal_read_timeout; // nanoseconds
    _Atomic int64_t max_ws_size;
    _Atomic int64_t sidecar_grace;
    _Atomic int64_t fate_timeout; // 0: none
    _Atomic int64_t stall_timeout;
    _Atomic bool is_mixed_writer;
    _Atomic bool gathers;
    _Atomic bool wakes_once;
    _Atomic bool takes_runs;
    _Atomic bool batches;
    _Atomic bool logged_batches;
    _Atomic bool adds_appliers;
    _Atomic bool ddl_passing;
    _Atomic bool ddl_pass_with_binlog;
    _Atomic int64_t ddl_pass_after;
    _Atomic enum strictness strictness;
    char *local_tables; // under the lock; NULL: the default
    char *sidecar;
    char *dir;
};

bool options_init(struct options *options, const char *text);
void options_destroy(struct options *options);
// Takes the text of all, as the sidecar has it: its own configuration may have more than the server's.
void options_keep(struct options *options, const char *text, size_t length);
// The value of `name` in "a=b; c=d" text, from malloc, or NULL.
char *options_find(const char *text, const char *name);
// Whether such a text has no more than one option.
bool options_has_one(const char *text);
// The value of a yes-or-no option in such a text; `standard` where it has none.
bool options_bool(const char *text, const char *name, bool standard);
// `before` with the values that `changes` has, from malloc, or NULL. What is done once, such as pc.bootstrap, is left out.
char *options_changed(const char *before, const char *changes);
// Nanoseconds of a duration as test/durations.h has them; -1 if it is none.
int64_t options_duration(const char *text);
// The sidecar has accepted `changes`, and `all` is the text of all options since. Does not wait for the server.
void options_accepted(struct options *options, const char *changes, const char *all);

#endif
