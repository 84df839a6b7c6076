// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "applier_settings.h"

#include "base/symbols.h"
#include "common_globals.h"
#include "completion.h"
#include "deadlock_weight.h"
#include "lock_timeouts.h"
#include "notes.h"
#include "row_time_zone.h"
#include "server.h"
#include "sql/statement.h"
#include "statement_timer.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

enum { FIRST_KEY_ID = 1, OVERRIDES_MAX = 8 };

#define STOPWORD_TABLE "innodb_ft_user_stopword_table"

static const char *const NOTED_NUMBERS[] = {"old_mode", "max_allowed_packet"};

static struct {
    void *metadata_lock_timeout, *row_lock_timeout;
} variables;

// What the thread has changed in its session for one write set.
static _Thread_local struct override {
    void *place;
    uint64_t former;
    size_t bytes;
} overrides[OVERRIDES_MAX];
static _Thread_local size_t override_count;
static _Thread_local bool has_zone_of_rows;

static void find_variables(void) {
    variables.metadata_lock_timeout = mariadb_variable("lock_wait_timeout");
    variables.row_lock_timeout = mariadb_variable("innodb_lock_wait_timeout");
}

// The timeouts are longs in some series and ints in others. Their values fit into the low half.
static void raise_to(unsigned *seconds, unsigned least) { *seconds = *seconds < least ? least : *seconds; }

void applier_settings_correct(void *session) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, find_variables);
    statement_timer_disable(session);
    deadlock_weight_raise(session);
    if (variables.metadata_lock_timeout && variables.row_lock_timeout) {
        raise_to(mariadb.session_value(variables.metadata_lock_timeout, session, NULL), METADATA_LOCK_SECONDS);
        raise_to(mariadb.plugin_value(variables.row_lock_timeout, session, SCOPE_SESSION), ROW_LOCK_SECONDS);
    }
    if (!mariadb.is_isolated(session)) {
        common_globals_give_agreed(session, GLOBAL_PRECISION);
        if (!has_zone_of_rows) {
            common_globals_give_agreed(session, GLOBAL_TIME_ZONE);
        }
    }
}

void applier_settings_follow_rows(struct bytes events) { has_zone_of_rows = row_time_zone_is_in(events); }

static void override(void *session, const char *name, uint64_t value, size_t bytes) {
    void *variable = mariadb_variable(name);
    if (variable && override_count < OVERRIDES_MAX) {
        const bool is_of_plugin = strncmp(name, "innodb_", strlen("innodb_")) == 0;
        struct override *it = &overrides[override_count++];
        it->place = is_of_plugin ? mariadb.plugin_value(variable, session, SCOPE_SESSION) : mariadb.session_value(variable, session, NULL);
        it->bytes = bytes;
        memcpy(&it->former, it->place, bytes);
        memcpy(it->place, &value, bytes);
    }
}

void applier_settings_add_notes(void *session, struct text *notes) {
    for (size_t i = 0; i < sizeof NOTED_NUMBERS / sizeof *NOTED_NUMBERS; i++) {
        void *variable = mariadb_variable(NOTED_NUMBERS[i]);
        if (variable) {
            text_format(notes, " %s=%llu", NOTED_NUMBERS[i], *(const unsigned long long *)mariadb.session_value(variable, session, NULL));
        }
    }
    void *stopwords = mariadb_variable(STOPWORD_TABLE);
    if (stopwords) {
        const char *table = *(const char **)mariadb.plugin_value(stopwords, session, SCOPE_SESSION);
        notes_add_name(notes, STOPWORD_TABLE, table, table ? strlen(table) : 0);
    }
}

void applier_settings_take_notes(void *session, const struct query_event *found) {
    static _Thread_local char stopwords[NAME_BYTES];
    for (size_t i = 0; i < sizeof NOTED_NUMBERS / sizeof *NOTED_NUMBERS; i++) {
        const char *note = completion_find_note(found, NOTED_NUMBERS[i]);
        if (note) {
            override(session, NOTED_NUMBERS[i], strtoull(note, NULL, 10), sizeof(uint64_t));
        }
    }
    // A stored program keeps its sql_mode. An applier takes all of that from the event but NO_DIR_IN_CREATE.
    if (token_is(statement_object(&found->body), "PROCEDURE FUNCTION PACKAGE TRIGGER EVENT ")) {
        override(session, "sql_mode", found->query.sql_mode, sizeof(uint64_t));
    }
    if (notes_read_name(found, STOPWORD_TABLE, stopwords)) {
        override(session, STOPWORD_TABLE, *stopwords ? (uintptr_t)stopwords : 0, sizeof(char *));
    }
}

static _Thread_local void *with_other_charsets; // a session

static void follow_charsets(void *session) {
    void (*update)(void *session) = symbol_address(SYMBOL_THD_UPDATE_CHARSET);
    update(session);
}

static void override_charset(void *session, const char *name, unsigned collation) {
    const void *(*numbered)(unsigned collation, unsigned long flags) = symbol_address(SYMBOL_CHARSET_NUMBERED);
    const void *charset = collation ? numbered(collation, 0) : NULL;
    if (charset) {
        override(session, name, (uintptr_t)charset, sizeof charset);
    }
}

void applier_settings_take_charsets(void *session, const struct query *query) {
    override_charset(session, "character_set_client", query->client_charset);
    override_charset(session, "collation_connection", query->connection_collation);
    override_charset(session, "collation_server", query->server_collation);
    follow_charsets(with_other_charsets = session);
}

void applier_settings_take_no_defaults(void *session) {
    void *innodb = mariadb.engine(NULL, &(struct server_string){"InnoDB", strlen("InnoDB")}, false);
    if (innodb) {
        override(session, "default_storage_engine", (uintptr_t)innodb, sizeof innodb);
    }
    override(session, "enforce_storage_engine", 0, sizeof innodb);
    override(session, "innodb_strict_mode", false, sizeof(bool));
    override(session, "innodb_compression_default", false, sizeof(bool));
    override(session, "innodb_default_encryption_key_id", FIRST_KEY_ID, sizeof(unsigned));
}

void applier_settings_restore(void) {
    has_zone_of_rows = false;
    while (override_count > 0) {
        const struct override *it = &overrides[--override_count];
        memcpy(it->place, &it->former, it->bytes);
    }
    if (with_other_charsets) {
        follow_charsets(with_other_charsets);
        with_other_charsets = NULL;
    }
}
