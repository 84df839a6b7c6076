// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server persists the value that a variable shows after the assignment. For wsrep_provider_options that is every option, which would
// freeze addresses and defaults, and override all of my.cnf. So during such a statement the variable shows only what clients have assigned.
#include "mysql/server/errand.h"
#include "mysql/server/settings.h"
#include "persist.h"

#include <string.h>

// These do something once. Persisted, they would do it at every start.
static const char *const commands[] = {"pc.bootstrap", "evs.evict", "gmcast.isolate", "gmcast.peer_addr", "socket.ssl_reload",
                                       "carillon.hold", "dbug", "signal"};

static struct text at_start; // my.cnf's and the persisted ones, for as long as the server runs
static _Thread_local struct text prepared;

// One "name=value" of a list with semicolons.
struct option {
    const char *at;
    size_t length;
    size_t name_length;
};

static bool next_option(const char **list, struct option *option) {
    const char *at = *list + strspn(*list, "; \t\n");
    size_t length = 0;
    while (at[length] && at[length] != ';') {
        length += at[length] == '\\' && at[length + 1] ? 2 : 1;
    }
    *option = (struct option){at, length, strcspn(at, "=; \t\n")};
    *list = at + length;
    return length > 0;
}

static bool has_option(const char *list, const char *name, size_t length) {
    for (struct option option; next_option(&list, &option);) {
        if (option.name_length == length && memcmp(option.at, name, length) == 0) {
            return true;
        }
    }
    return false;
}

static bool has_command(const char *list) {
    bool found = false;
    for (size_t i = 0; i < sizeof commands / sizeof *commands; i++) {
        found |= has_option(list, commands[i], strlen(commands[i]));
    }
    return found;
}

// Adds the options of `earlier` that `later` does not set, and then `later`.
static void merge(const char *earlier, const char *later, struct text *merged) {
    for (struct option option; next_option(&earlier, &option);) {
        if (!has_option(later, option.at, option.name_length)) {
            text_format(merged, "%.*s;", (int)option.length, option.at);
        }
    }
    text_format(merged, "%s", later);
}

void persisted_options_load(const char *options) {
    if (has_command(options)) {
        server_log(WSREP_LOG_WARN, "The persisted wsrep_provider_options are ignored, since they list all options, as an earlier release "
                   "wrote them. Run SET PERSIST again with the options that you want");
        return;
    }
    struct text merged = {0};
    merge(settings.provider_options ? settings.provider_options : "", options, &merged);
    if (merged.failed) {
        server_log(WSREP_LOG_ERROR, "The persisted wsrep_provider_options are ignored, since memory ran out");
        text_free(&merged);
        return;
    }
    settings.provider_options = merged.at;
    text_free(&at_start);
    at_start = merged;
}

const char *persisted_options_prepare(const char *options) {
    if (has_command(options)) {
        return "a command such as pc.bootstrap or evs.evict would run at every start. Use SET GLOBAL";
    }
    struct text earlier = {0};
    bool ok = true;
    if (prepared.at) { // the statement assigns the variable twice
        text_format(&earlier, "%s", prepared.at);
    } else {
        ok = errand_ask("SELECT variable_value FROM performance_schema.persisted_variables WHERE variable_name = 'wsrep_provider_options'",
                        &earlier);
    }
    ok = ok && !earlier.failed;
    text_free(&prepared);
    if (ok) {
        merge(has_command(earlier.at) ? "" : earlier.at, options, &prepared);
    }
    text_free(&earlier);
    return ok && !prepared.failed ? NULL : "the options that are persisted so far cannot be read, since the node starts or stops";
}

const char *persisted_options_prepared(void) { return prepared.failed ? NULL : prepared.at; }

void persisted_options_finish(void) {
    if (!prepared.at) {
        return;
    }
    text_free(&prepared);
    struct text error = {0};
    if (!errand_execute("SET GLOBAL wsrep_provider_options = ''", &error)) {
        server_log(WSREP_LOG_INFO, "wsrep_provider_options shows only the persisted options until it is set again: %s",
                   error.failed ? "memory ran out" : error.at);
    }
    text_free(&error);
}
