// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "current_database.h"

#include "server.h"
#include "write_set/binlog.h"

#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>

static void *variable;

static void find_variable(void) { variable = mariadb_variable("collation_database"); }

// Servers before 10.6 wrote utf8 for utf8mb3.
static const char *without_utf8(const char *collation) {
    const size_t length = strcspn(collation, "_");
    return token_is((struct token){TOKEN_WORD, collation, length}, "utf8 utf8mb3 ") ? collation + length : collation;
}

const char *current_database_collation(void *session) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, find_variable);
    return mariadb.database(session)->at && variable ? mariadb_text_of(variable, session, SCOPE_SESSION) : "";
}

bool database_has_other_collation(const char *name, const char *collation) {
    char path[PATH_MAX];
    mariadb.file_of(path, sizeof path - 1, name, "", "db.opt", 0);
    FILE *file = fopen(path, "re");
    if (!file) {
        return false;
    }
    char stored[VALUE_BYTES];
    const bool is_read = fscanf(file, "%*s default-collation=%255s", stored) == 1;
    fclose(file);
    return is_read && strcmp(without_utf8(stored), without_utf8(collation)) != 0;
}

bool current_database_is_stale(void *session) {
    const char *collation = current_database_collation(session);
    return *collation && database_has_other_collation(mariadb.database(session)->at, collation);
}

// The server keeps the collation if the database stays the same, so the session leaves it for a moment. The first call shows that the
// account may still use it.
void current_database_refresh(void *session) {
    char name[NAME_BYTES]; // the server frees its own copy
    snprintf(name, sizeof name, "%s", mariadb.database(session)->at);
    const struct server_string own = {name, strlen(name)};
    struct muting muting;
    mariadb_mute(session, &muting);
    if (mariadb.use_database(session, &own, true) == 0 && mariadb.use_database(session, &(struct server_string){"", 0}, true) == 0) {
        mariadb.use_database(session, &own, true);
    }
    mariadb_unmute(session);
}
