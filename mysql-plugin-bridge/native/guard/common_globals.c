// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "common_globals.h"

#include "base/park.h"
#include "base/provider.h"
#include "base/system_zone.h"
#include "global_settings.h"
#include "node_facts.h"
#include "server.h"

#include <inttypes.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>

// A value needs one report of its own node and one of another node to get there, and the two come every 250 ms.
#define SPREADING SECOND
#define PATIENCE (3 * SPREADING)

static const char *const NAMES[COMMON_GLOBALS] = {[GLOBAL_TIME_ZONE] = "time_zone",
                                                  [GLOBAL_SYSTEM_TIME_ZONE] = "system_time_zone",
                                                  [GLOBAL_PRECISION] = "div_precision_increment",
                                                  [GLOBAL_ROW_FORMAT] = "innodb_default_row_format"};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct known {
    void *variable;
    _Atomic uint64_t seen;   // as the server stores the value; a time zone is a pointer, which stays valid
    _Atomic uint64_t agreed; // likewise
    _Atomic bool is_calm;    // all nodes have `seen`, and know that
    bool differs;
    int64_t spread_at;
} known[COMMON_GLOBALS];
static _Atomic bool has_begun;
static _Atomic bool has_stale_tables; // an open table keeps the precision with which it was opened

static size_t bytes_of(enum common_global global) { return global == GLOBAL_TIME_ZONE ? sizeof(void *) : sizeof(int); }

static uint64_t stored_value(enum common_global global) {
    uint64_t value = 0;
    if (global == GLOBAL_ROW_FORMAT) {
        value = global_settings_own_value(NAMES[global]);
    } else if (global != GLOBAL_SYSTEM_TIME_ZONE) {
        memcpy(&value, mariadb.global_value(known[global].variable, NULL, NULL), bytes_of(global));
    }
    return value;
}

static uint64_t comparable_value(enum common_global global) {
    if (global == GLOBAL_TIME_ZONE) {
        const char *zone = mariadb_text_of(known[global].variable, NULL, SCOPE_GLOBAL);
        return system_zone_id_of_name(zone, strlen(zone));
    }
    return global == GLOBAL_SYSTEM_TIME_ZONE ? system_zone_id() : stored_value(global);
}

// Under the lock.
static void look_at(enum common_global global, char value[VALUE_BYTES]) {
    struct known *it = &known[global];
    const uint64_t stored = stored_value(global);
    snprintf(value, VALUE_BYTES, "%" PRIx64, comparable_value(global));
    const bool differs = node_facts_lack(NAMES[global], value);
    if (!has_begun || stored != it->seen || differs != it->differs) {
        it->spread_at = now_ns() + SPREADING;
    }
    if (!has_begun || (!differs && stored != it->agreed)) {
        has_stale_tables |= has_begun && global == GLOBAL_PRECISION;
        it->agreed = stored;
    }
    it->differs = differs;
    it->is_calm = !differs && now_ns() >= it->spread_at;
    it->seen = stored;
}

// Under the lock. A client may come before the first report.
static void begin(void) {
    for (enum common_global global = 0; !has_begun && global < COMMON_GLOBALS; global++) {
        char value[VALUE_BYTES];
        known[global].variable = mariadb_variable(NAMES[global]);
        look_at(global, value);
    }
    has_begun = true;
}

void common_globals_add_facts(struct text *facts) {
    pthread_mutex_lock(&lock);
    begin();
    for (enum common_global global = 0; global < COMMON_GLOBALS; global++) {
        char value[VALUE_BYTES];
        look_at(global, value);
        text_format(facts, " %s=%s", NAMES[global], value);
    }
    pthread_mutex_unlock(&lock);
}

static void close_stale_tables(void) {
    if (has_stale_tables && atomic_exchange(&has_stale_tables, false)) {
        mariadb.close_unused_tables();
    }
}

bool common_globals_may_differ(enum common_global global) {
    close_stale_tables();
    return !known[global].is_calm || stored_value(global) != known[global].seen;
}

bool common_globals_differ(enum common_global global) {
    for (const int64_t deadline = now_ns() + PATIENCE; common_globals_may_differ(global);) {
        char value[VALUE_BYTES];
        pthread_mutex_lock(&lock);
        begin();
        look_at(global, value);
        const bool differs = known[global].differs;
        const int64_t spread_at = known[global].spread_at;
        pthread_mutex_unlock(&lock);
        if (now_ns() >= spread_at) {
            return differs;
        }
        if (spread_at > deadline) { // the values keep changing
            return true;
        }
        node_facts_await(spread_at);
    }
    return false;
}

void common_globals_give_agreed(void *session, enum common_global global) {
    close_stale_tables();
    if (has_begun) {
        const uint64_t value = known[global].agreed;
        memcpy(mariadb.session_value(known[global].variable, session, NULL), &value, bytes_of(global));
    }
}
