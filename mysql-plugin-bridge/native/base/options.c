// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Options are the sidecar's; the provider keeps their text, and reads the few that it needs itself.
#include "options.h"

#include "provider.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define CAUSAL_READ_TIMEOUT (30 * SECOND)
#define SIDECAR_GRACE (3 * SECOND)
#define FATE_TIMEOUT (10 * SECOND)
#define STALL_TIMEOUT (10 * SECOND)
#define DDL_PASS_AFTER (200 * MS)

struct piece {
    const char *from;
    const char *to;
};

// Length of the blank before `to`, or after `from`; also of one that came along with copied text, as the sidecar has it.
static size_t blank(const char *from, const char *to, bool before) {
    static const struct {
        const char *first, *last;
    } wide[] = {{"\u00A0", "\u00A0"}, {"\u00AD", "\u00AD"}, {"\u2000", "\u200F"}, {"\u2028", "\u202F"},
                {"\u205F", "\u206F"}, {"\u3000", "\u3000"}, {"\uFEFF", "\uFEFF"}};
    if (from < to && isspace((unsigned char)(before ? to[-1] : *from))) {
        return 1;
    }
    for (size_t i = 0; i < sizeof wide / sizeof wide[0]; i++) {
        const size_t length = strlen(wide[i].first);
        if ((size_t)(to - from) < length) {
            continue;
        }
        const char *at = before ? to - length : from;
        if (memcmp(at, wide[i].first, length) >= 0 && memcmp(at, wide[i].last, length) <= 0) {
            return length;
        }
    }
    return 0;
}

static struct piece trimmed(const char *from, const char *to) {
    for (size_t length; (length = blank(from, to, false));) {
        from += length;
    }
    for (size_t length; (length = blank(from, to, true));) {
        to -= length;
    }
    return (struct piece){from, to};
}

// The semicolon behind an option, or the text's end. A backslash keeps a semicolon in the value.
static const char *end_of_option(const char *text) {
    const char *at = text;
    while (*at && (*at != ';' || (at > text && at[-1] == '\\'))) {
        at++;
    }
    return at;
}

static char *copy_value(struct piece value) {
    char *copy = strndup(value.from, (size_t)(value.to - value.from));
    for (char *at = copy; at && (at = strstr(at, "\\;")); at++) {
        memmove(at, at + 1, strlen(at));
    }
    return copy;
}

char *options_find(const char *text, const char *name) {
    struct piece found = {0};
    for (const char *at = text; at && *at;) {
        const char *end = end_of_option(at);
        const char *equals = memchr(at, '=', (size_t)(end - at));
        if (equals) {
            const struct piece key = trimmed(at, equals);
            if ((size_t)(key.to - key.from) == strlen(name) && memcmp(key.from, name, strlen(name)) == 0) {
                found = trimmed(equals + 1, end); // the last one counts
            }
        }
        at = *end ? end + 1 : end;
    }
    return found.from ? copy_value(found) : NULL;
}

bool options_has_one(const char *text) {
    const char *end = end_of_option(text);
    return !*end || !end[1];
}

// Something to do once, and no value that a later sidecar is to have.
static bool is_order(struct piece name) {
    static const char *const orders[] = {"dbug", "evs.evict", "gmcast.isolate", "gmcast.peer_addr", "pc.bootstrap",
                                         "signal",    "socket.ssl_reload"};
    for (size_t i = 0; i < sizeof orders / sizeof orders[0]; i++) {
        if (strlen(orders[i]) == (size_t)(name.to - name.from) && memcmp(orders[i], name.from, strlen(orders[i])) == 0) {
            return true;
        }
    }
    return false;
}

char *options_changed(const char *before, const char *changes) {
    char *text = malloc(strlen(before) + strlen(changes) + 3); // a semicolon behind each, and the end
    size_t length = 0;
    for (int pass = 0; text && pass < 2; pass++) {
        for (const char *at = pass ? changes : before; *at;) {
            const char *end = end_of_option(at);
            const char *equals = memchr(at, '=', (size_t)(end - at));
            const struct piece name = trimmed(at, equals ? equals : end);
            char *key = strndup(name.from, (size_t)(name.to - name.from));
            char *newer = key && !pass ? options_find(changes, key) : NULL;
            if (equals && !newer && !(pass && is_order(name))) {
                memcpy(text + length, at, (size_t)(end - at));
                length += (size_t)(end - at);
                text[length++] = ';';
            }
            free(newer);
            free(key);
            at = *end ? end + 1 : end;
        }
    }
    if (text) {
        text[length] = 0;
    }
    return text;
}

static int64_t duration_option(const char *text, const char *name, int64_t standard) {
    char *value = options_find(text, name);
    const int64_t duration = value ? options_duration(value) : -1;
    free(value);
    return duration < 0 ? standard : duration;
}

static int64_t size_option(const char *text, const char *name, int64_t standard) {
    char *value = options_find(text, name);
    if (!value) {
        return standard;
    }
    char *end;
    const int64_t number = strtoll(value, &end, value[0] == '0' && toupper((unsigned char)value[1]) == 'X' ? 16 : 10);
    int shift = 0;
    switch (toupper((unsigned char)*end)) {
    case 'T': shift += 10; // fall through
    case 'G': shift += 10; // fall through
    case 'M': shift += 10; // fall through
    case 'K': shift += 10; break;
    default: break;
    }
    free(value);
    return number > 0 && number <= INT64_MAX >> shift ? number << shift : standard;
}

// The sidecar has refused what is neither yes nor no.
bool options_bool(const char *text, const char *name, bool standard) {
    char *value = options_find(text, name);
    const bool is = value && *value ? strchr("1yYtT", *value) || strcasecmp(value, "on") == 0 : standard;
    free(value);
    return is;
}

static enum strictness strictness_option(const char *text) {
    char *value = options_find(text, "carillon.strict_mode");
    const enum strictness strictness = !value                                 ? STRICTNESS_ENFORCING
                                       : strcasecmp(value, "off") == 0        ? STRICTNESS_OFF
                                       : strcasecmp(value, "permissive") == 0 ? STRICTNESS_PERMISSIVE
                                                                              : STRICTNESS_ENFORCING;
    free(value);
    return strictness;
}

bool options_init(struct options *options, const char *text) {
    memset(options, 0, sizeof *options);
    pthread_mutex_init(&options->lock, NULL);
    options->for_sidecar = strdup(text);
    options->sidecar = options_find(text, "carillon.sidecar");
    options->dir = options_find(text, "carillon.dir");
    atomic_store(&options->sidecar_grace, SIDECAR_GRACE);
    atomic_store(&options->fate_timeout, FATE_TIMEOUT);
    options_keep(options, text, strlen(text));
    return options->text && options->for_sidecar;
}

void options_destroy(struct options *options) {
    free(options->text);
    free(options->for_sidecar);
    free(options->local_tables);
    free(options->sidecar);
    free(options->dir);
    pthread_mutex_destroy(&options->lock);
}

void options_keep(struct options *options, const char *text, size_t length) {
    char *copy = strndup(text, length);
    if (!copy) {
        return;
    }
    atomic_store(&options->sidecar_grace, duration_option(copy, "carillon.sidecar_grace", atomic_load(&options->sidecar_grace)));
    atomic_store(&options->fate_timeout, duration_option(copy, "carillon.fate_timeout", atomic_load(&options->fate_timeout)));
    atomic_store(&options->causal_read_timeout, duration_option(copy, "repl.causal_read_timeout", CAUSAL_READ_TIMEOUT));
    atomic_store(&options->stall_timeout, duration_option(copy, "carillon.stall_timeout", STALL_TIMEOUT));
    atomic_store(&options->is_mixed_writer, options_bool(copy, "carillon.mixed_writer", true));
    atomic_store(&options->gathers, options_bool(copy, "carillon.gather", true));
    atomic_store(&options->wakes_once, options_bool(copy, "carillon.wake_once", true));
    atomic_store(&options->takes_runs, options_bool(copy, "carillon.apply.runs", true));
    atomic_store(&options->batches, options_bool(copy, "carillon.apply.batches", true));
    atomic_store(&options->logged_batches, options_bool(copy, "carillon.apply.logged_batches", true));
    atomic_store(&options->adds_appliers, options_bool(copy, "carillon.apply.more_threads", true));
    atomic_store(&options->ddl_passing, options_bool(copy, "carillon.ddl.passing", true));
    atomic_store(&options->ddl_pass_with_binlog, options_bool(copy, "carillon.ddl.pass_with_binlog", false));
    atomic_store(&options->ddl_pass_after, duration_option(copy, "carillon.ddl.pass_after", DDL_PASS_AFTER));
    atomic_store(&options->max_ws_size, size_option(copy, "repl.max_ws_size", INT32_MAX));
    atomic_store(&options->strictness, strictness_option(copy));
    pthread_mutex_lock(&options->lock);
    free(options->local_tables);
    options->local_tables = options_find(copy, "carillon.local_tables");
    free(options->text);
    options->text = copy;
    pthread_mutex_unlock(&options->lock);
}

void options_accepted(struct options *options, const char *changes, const char *all) {
    options_keep(options, all, strlen(all));
    pthread_mutex_lock(&options->lock);
    char *text = options_changed(options->for_sidecar, changes);
    if (text) {
        free(options->for_sidecar);
        options->for_sidecar = text;
    }
    pthread_mutex_unlock(&options->lock);
}
