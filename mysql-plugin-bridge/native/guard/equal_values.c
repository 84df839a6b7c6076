// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "equal_values.h"

#include "base/intended_wait.h"
#include "base/protections.h"
#include "base/provider.h"
#include "completion.h"
#include "node_facts.h"
#include "notes.h"
#include "seeded_functions.h"
#include "server.h"
#include "session_functions.h"
#include "table_alignment.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/time.h>

#define FACT "computes_equal_values"
#define OF_TABLE " FROM information_schema.tables WHERE table_schema = %d AND table_name = %n"

enum { MICROSECONDS = 1000000, TAG_DIGITS = 16 };

static pthread_mutex_t held_lock = PTHREAD_MUTEX_INITIALIZER;
static struct {
    _Atomic bool is_on;
    char database[NAME_BYTES];
    char name[NAME_BYTES];
} held;

static void install(void) { protection_set(PROTECTION_EQUAL_VALUES, seeded_functions_install() && session_functions_install()); }

void equal_values_install(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, install);
}

void equal_values_add_facts(struct text *facts) {
    if (!protection_is_off(PROTECTION_EQUAL_VALUES)) {
        text_format(facts, " " FACT "=1");
    }
}

static bool calls_rand_without_seed(const struct statement *statement) {
    for (struct lexer lexer = lexer_begin(statement); lexer_advance(&lexer);) {
        if (token_is(token_unquoted(lexer.before), "RAND ") && token_is(lexer.token, "( ") && token_is(lexer_peek(lexer), ") ")) {
            return true;
        }
    }
    return false;
}

static bool add_seed(const struct statement *statement, struct text *notes) {
    char seed[SEED_DIGITS / 2];
    if (getrandom(seed, sizeof seed, 0) != sizeof seed) {
        return false;
    }
    struct timeval now;
    gettimeofday(&now, NULL);
    notes_add_name(notes, "seed", seed, sizeof seed);
    text_format(notes, " seed_time=%lld%s", (long long)now.tv_sec * MICROSECONDS + now.tv_usec,
                calls_rand_without_seed(statement) ? " seed_of_rand=1" : "");
    return true;
}

static bool add_counter(struct object_name table, struct text *notes) {
    text_format(notes, " counter=");
    return catalog_read(table, "SELECT IFNULL(MAX(auto_increment), 1)" OF_TABLE, notes);
}

// The former versions of rows cannot be put in order.
static bool add_order(struct object_name table, struct text *notes) {
    text_format(notes, " order=");
    return catalog_ask(table, "SELECT table_type = 'BASE TABLE'" OF_TABLE) == 1 && table_alignment_add_order(table, notes);
}

bool equal_values_add_notes(struct object_name table, const struct statement *statement, bool needs_counter, struct text *notes) {
    struct text own = {0};
    notes_add_name(&own, "aligned_in", table.database, strlen(table.database));
    notes_add_name(&own, "aligned", table.name, strlen(table.name));
    const bool are_complete = !protection_is_off(PROTECTION_EQUAL_VALUES) && !node_facts_lack(FACT, "1") && add_seed(statement, &own) &&
                              session_functions_add_notes(mariadb.session(), statement, &own) &&
                              (!needs_counter || add_counter(table, &own)) &&
                              (catalog_ask(table, HAS_PRIMARY_KEY) == 1 || add_order(table, &own)) && !own.failed;
    if (are_complete) {
        text_add(notes, own.at, own.length);
    }
    text_free(&own);
    return are_complete;
}

static void hold_counter(struct object_name table) {
    pthread_mutex_lock(&held_lock);
    snprintf(held.database, NAME_BYTES, "%s", table.database);
    snprintf(held.name, NAME_BYTES, "%s", table.name);
    held.is_on = true;
    pthread_mutex_unlock(&held_lock);
}

bool equal_values_hold_counter_of(struct object_name table) {
    if (!held.is_on) {
        return false;
    }
    pthread_mutex_lock(&held_lock);
    const bool holds = strcmp(held.database, table.database) == 0 && strcmp(held.name, table.name) == 0;
    pthread_mutex_unlock(&held_lock);
    return holds;
}

void equal_values_prepare(const struct provider *p, const struct query_event *found) {
    char database[NAME_BYTES];
    char name[NAME_BYTES];
    const char *seed = completion_find_note(found, "seed");
    if (!seed || !notes_read_name(found, "aligned_in", database) || !notes_read_name(found, "aligned", name)) {
        return;
    }
    // The name of a column can be seen, so it must not tell the seed.
    char tag[TAG_DIGITS + 1];
    const char *time = completion_find_note(found, "seed_time");
    snprintf(tag, sizeof tag, "%llx", time ? strtoull(time, NULL, 10) : 0);
    struct alignment alignment = {{database, name}, completion_find_note(found, "order"), completion_find_note(found, "counter"), tag};
    if (alignment.order && catalog_ask(alignment.table, HAS_PRIMARY_KEY) == 1) { // after a crash the statement may come once more
        alignment.order = NULL;
    }
    if (alignment.counter) {
        hold_counter(alignment.table);
    }
    intended_wait_begin();
    if ((alignment.order || alignment.counter) && !table_alignment_run(&alignment)) {
        provider_log(p, WSREP_LOG_WARN, "The table %s.%s could not be prepared for DDL that numbers or fills its rows. If this node gets "
                     "other values than the client's node, it leaves", database, name);
    }
    intended_wait_end();
}

void equal_values_begin(const struct query_event *found) {
    const char *digits = completion_find_note(found, "seed");
    const char *time = digits ? completion_find_note(found, "seed_time") : NULL;
    if (time) {
        struct seed seed = {.microseconds = strtoull(time, NULL, 10), .covers_rand = completion_find_note(found, "seed_of_rand") != NULL};
        snprintf(seed.digits, sizeof seed.digits, "%.*s", SEED_DIGITS, digits);
        seeded_functions_begin(&seed);
        session_functions_begin(found);
    }
}

void equal_values_end(void) {
    seeded_functions_end();
    session_functions_end();
    held.is_on = false;
}
