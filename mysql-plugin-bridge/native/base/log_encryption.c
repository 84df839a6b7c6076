// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "log_encryption.h"

#include "frames.h"
#include "provider.h"
#include "symbols.h"

#include <limits.h>

static uint8_t keys[LOG_KEYS_MAX][LOG_KEY_LENGTH];
static size_t key_count;
static _Atomic bool is_encrypted;
static _Atomic bool has_warned;
static _Atomic bool has_asked;

void log_keys_add(const uint8_t key[LOG_KEY_LENGTH]) {
    if (key_count < LOG_KEYS_MAX) {
        memcpy(keys[key_count++], key, LOG_KEY_LENGTH);
    }
}

void log_keys_put(struct frame_out *hello) {
    for (size_t i = 0; i < key_count; i++) {
        frame_put_str(hello, (const char *)keys[i], LOG_KEY_LENGTH);
    }
}

void log_encryption_set(bool is_on) { is_encrypted = is_on; }

bool log_is_encrypted(void) { return is_encrypted; }

void log_encryption_needed(const struct provider *p) {
    if (!is_encrypted && !atomic_exchange(&has_warned, true)) {
        provider_log(p, WSREP_LOG_WARN, "This server can encrypt tables, but Carillon's log is not encrypted, so their rows lie there in "
                     "clear. Set the provider option carillon.log.key_file, and restart the node: see security.md");
    }
}

// MariaDB's service for encryption begins with the function that tells the latest version of a key. Every plugin for keys has key 1.
void log_encryption_ask_mariadb(const struct provider *p) {
    if (atomic_exchange(&has_asked, true)) {
        return;
    }
    unsigned (*const *latest_version)(unsigned key) = symbol_address(SYMBOL_ENCRYPTION_HANDLER);
    if (latest_version && *latest_version && (*latest_version)(1) != UINT_MAX) {
        log_encryption_needed(p);
    }
}
