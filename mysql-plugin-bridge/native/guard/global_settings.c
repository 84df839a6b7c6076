// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "global_settings.h"

#include "completion.h"
#include "server.h"
#include "sql/statement.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#define BUILDING "create_table alter_table create_index drop_index create_sequence optimize repair truncate "

static const struct setting {
    const char *name;
    const char *commands; // that may read it
    unsigned long most;
} settings[] = {
    {"innodb_default_row_format", BUILDING, 2},
    {"innodb_instant_alter_column_allowed", BUILDING, 2},
    {"innodb_file_per_table", BUILDING, 1},
    {"innodb_force_primary_key", BUILDING, 1},
    {"innodb_read_only_compressed", BUILDING, 1},
    {"mysql56_temporal_format", BUILDING, 1},
    {"automatic_sp_privileges", "create_procedure create_function create_package create_package_body drop_procedure drop_function "
                                "drop_package drop_package_body ", 1},
    {TRUST_IN_FUNCTIONS, "", 1},
};
enum { SETTINGS = sizeof settings / sizeof settings[0] };

// Only one applier runs DDL at a time, but clients prepare their own statements meanwhile.
static pthread_mutex_t changes_mutex = PTHREAD_MUTEX_INITIALIZER;
static struct {
    bool is_adopted;
    unsigned long own, origins;
} changes[SETTINGS];

// A choice of InnoDB is a long, and a switch is a byte. NULL if this series lacks the variable.
static void *place_of(const struct setting *setting) {
    void *variable = mariadb_variable(setting->name);
    if (!variable) {
        return NULL;
    }
    const bool is_of_plugin = strncmp(setting->name, "innodb_", strlen("innodb_")) == 0;
    return is_of_plugin ? mariadb.plugin_value(variable, NULL, SCOPE_GLOBAL) : mariadb.global_value(variable, NULL, NULL);
}

static unsigned long value_of(const struct setting *setting) {
    return setting->most > 1 ? *(unsigned long *)place_of(setting) : *(unsigned char *)place_of(setting);
}

static void assign(const struct setting *setting, unsigned long value) {
    if (setting->most > 1) {
        *(unsigned long *)place_of(setting) = value;
    } else {
        *(unsigned char *)place_of(setting) = (unsigned char)value;
    }
}

// False also if SET GLOBAL has come in between. The caller holds the mutex.
static bool has_origins_value(int i) { return changes[i].is_adopted && value_of(&settings[i]) == changes[i].origins; }

unsigned long global_settings_own_value(const char *name) {
    unsigned long value = 0;
    pthread_mutex_lock(&changes_mutex);
    for (int i = 0; i < SETTINGS; i++) {
        if (strcmp(settings[i].name, name) == 0 && place_of(&settings[i])) {
            value = has_origins_value(i) ? changes[i].own : value_of(&settings[i]);
        }
    }
    pthread_mutex_unlock(&changes_mutex);
    return value;
}

void global_settings_add_notes(void *session, bool needs_trust, struct text *notes) {
    for (const struct setting *setting = settings; setting < settings + SETTINGS; setting++) {
        if (mariadb_runs(session, setting->commands) && place_of(setting)) {
            text_format(notes, " %s=%lu", setting->name, global_settings_own_value(setting->name));
        }
    }
    if (needs_trust) { // which the origin has given, or does not ask for without a binary log
        text_format(notes, " " TRUST_IN_FUNCTIONS "=1");
    }
}

void global_settings_adopt(const struct query_event *found) {
    pthread_mutex_lock(&changes_mutex);
    for (int i = 0; i < SETTINGS; i++) {
        const char *note = completion_find_note(found, settings[i].name);
        if (note && place_of(&settings[i])) {
            changes[i].own = value_of(&settings[i]);
            changes[i].origins = strtoul(note, NULL, 10);
            changes[i].is_adopted = changes[i].origins != changes[i].own && changes[i].origins <= settings[i].most;
        }
        if (changes[i].is_adopted) {
            assign(&settings[i], changes[i].origins);
        }
    }
    pthread_mutex_unlock(&changes_mutex);
}

void global_settings_trust_creators(void) {
    static unsigned char *_Atomic is_trusting;
    if (!*mariadb.has_no_binary_log) {
        return;
    }
    if (!is_trusting) {
        is_trusting = mariadb.global_value(mariadb_variable(TRUST_IN_FUNCTIONS), NULL, NULL);
    }
    if (!*is_trusting) {
        *is_trusting = true;
    }
}

void global_settings_follow_set(void *session) {
    const struct statement statement = mariadb_statement(session);
    pthread_mutex_lock(&changes_mutex);
    for (int i = 0; i < SETTINGS; i++) {
        changes[i].is_adopted = changes[i].is_adopted && !statement_assigns(&statement, settings[i].name);
    }
    pthread_mutex_unlock(&changes_mutex);
}

void global_settings_restore(void) {
    pthread_mutex_lock(&changes_mutex);
    for (int i = 0; i < SETTINGS; i++) {
        if (has_origins_value(i)) {
            assign(&settings[i], changes[i].own);
        }
        changes[i].is_adopted = false;
    }
    pthread_mutex_unlock(&changes_mutex);
}
