// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "protections.h"

#include "provider.h"
#include "symbols.h"

#include <ctype.h>
#include <string.h>

enum { WORDS_BYTES = 32, CONSEQUENCE_BYTES = 224 };

// The doctor reads this array from the library's file, as texts with zeros between them. So it holds no pointer, and no empty text.
EXPORT const struct protection_row {
    char name[WORDS_BYTES];
    char server[WORDS_BYTES];
    char necessity[WORDS_BYTES];
    char consequence[CONSEQUENCE_BYTES];
} carillon_protections[PROTECTION_COUNT] = {
#define PROTECTION(name, server, necessity, consequence) {#name "\0", server, necessity, consequence "\0"},
#define SYMBOL(constant, names, protections)
#include "needs.def"
};

static _Atomic bool has_failed_probe[PROTECTION_COUNT], is_waived[PROTECTION_COUNT];

void protection_set(enum protection protection, bool works) { has_failed_probe[protection] = !works; }

void protection_waive(enum protection protection) { is_waived[protection] = true; }

static bool is_needed(enum protection protection) {
    const struct protection_row *row = &carillon_protections[protection];
    if (strcmp(row->server, "MySQL") == 0) {
        return has_plugin() && symbol_address(SYMBOL_SERVER_VERSION); // the plugin starts in no server without a version
    }
    const char *has_binary_log = symbol_address(SYMBOL_OPT_BIN_LOG);
    return server_is_mariadb() && !(strcmp(row->necessity, "required without log_bin") == 0 && has_binary_log && *has_binary_log);
}

// Returns the names of the first symbol that the protection lacks, or NULL.
static const char *missing_symbol(enum protection protection) {
    enum { NOTHING };
#define PROTECTION(name, server, necessity, consequence) __attribute__((unused)) const int(name) = protection == PROTECTION_##name;
#define SYMBOL(constant, names, protections)
#include "needs.def"
    const bool is_needed_for_it[SYMBOL_COUNT] = {
#define PROTECTION(name, server, necessity, consequence)
#define SYMBOL(constant, names, protections) protections,
#include "needs.def"
    };
    for (enum symbol symbol = 0; symbol < SYMBOL_COUNT; symbol++) {
        if (is_needed_for_it[symbol] && !symbol_address(symbol)) {
            return symbol_names(symbol);
        }
    }
    return NULL;
}

bool protection_is_off(enum protection protection) {
    return is_needed(protection) && (is_waived[protection] || has_failed_probe[protection] || missing_symbol(protection));
}

static const char *name_of(enum protection protection, char name[WORDS_BYTES]) {
    for (int i = 0; i < WORDS_BYTES; i++) {
        name[i] = (char)tolower((unsigned char)carillon_protections[protection].name[i]);
    }
    return name;
}

bool protections_allow_start(const struct provider *p) {
    bool allows = true;
    for (enum protection protection = 0; protection < PROTECTION_COUNT; protection++) {
        if (!protection_is_off(protection)) {
            continue;
        }
        const struct protection_row *row = &carillon_protections[protection];
        const char *missing = missing_symbol(protection);
        const char *cause = missing ? "does not export " : "works otherwise than Carillon expects";
        char name[WORDS_BYTES];
        if (is_waived[protection]) {
            provider_log(p, WSREP_LOG_WARN, "The protection %s is turned off by this node's options. %s", name_of(protection, name),
                         row->consequence);
        } else if (strcmp(row->necessity, "optional") == 0) {
            provider_log(p, WSREP_LOG_WARN, "The protection %s is off, because the server %s%s. %s", name_of(protection, name), cause,
                         missing ? missing : "", row->consequence);
        } else {
            allows = false;
            provider_log(p, WSREP_LOG_ERROR, "This node does not start without the protection %s: the server %s%s. %s To get the "
                         "protection, install a tested version of the server, or a release of Carillon that knows this one: see "
                         "protections.md", name_of(protection, name), cause, missing ? missing : "", row->consequence);
        }
    }
    return allows;
}

void protections_describe_off(struct text *out) {
    for (enum protection protection = 0; protection < PROTECTION_COUNT; protection++) {
        char name[WORDS_BYTES];
        if (protection_is_off(protection)) {
            text_format(out, "%s\t%s\n", name_of(protection, name), carillon_protections[protection].consequence);
        }
    }
}
