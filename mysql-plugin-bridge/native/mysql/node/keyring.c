// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "keyring.h"

#include "base/log_encryption.h"
#include "base/symbols.h"
#include "mysql/server/settings.h"
#include "node.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct generator_service {
    int (*generate)(const char *name, const char *user, const char *type, size_t length); // 0: success
};

// The server's own way to its keyring, which reaches components and plugins alike. The service for plugins would miss components.
static struct {
    bool (*is_usable)(void);
    const void *const *reader;
    const struct generator_service *const *generator;
    // 1: found; 0: there is no such key; -1: an error
    int (*read)(const void *reader, const char *name, const char *user, uint8_t **key, size_t *length, char **type, unsigned instrument);
    void (*free)(void *memory);
} keyring;

static bool has_keyring(void) { return keyring.is_usable && keyring.is_usable(); }

static bool find_functions(void) {
    *(void **)&keyring.is_usable = symbol_address(SYMBOL_KEYRING_STATUS_NO_ERROR);
    keyring.reader = symbol_address(SYMBOL_SRV_KEYRING_READER);
    keyring.generator = symbol_address(SYMBOL_SRV_KEYRING_GENERATOR);
    *(void **)&keyring.read = symbol_address(SYMBOL_READ_SECRET);
    *(void **)&keyring.free = symbol_address(SYMBOL_MY_FREE);
    return keyring.reader && *keyring.reader && keyring.generator && *keyring.generator && keyring.read && keyring.free;
}

// The key belongs to no user, so the keyring's SQL functions cannot read it.
static bool load(const char *name) {
    char *type = NULL;
    uint8_t *key = NULL;
    size_t length = 0;
    const bool found = keyring.read(*keyring.reader, name, NULL, &key, &length, &type, 0) == 1 && length == LOG_KEY_LENGTH;
    if (found) {
        log_keys_add(key);
        explicit_bzero(key, length);
    }
    keyring.free(key);
    keyring.free(type);
    return found;
}

// The sidecar refuses a value that is out of range.
static int wanted_version(void) {
    char *text = options_find(settings.provider_options, "carillon.log.key_version");
    const long version = text ? strtol(text, NULL, 0) : 1;
    free(text);
    return version >= 1 && version <= LOG_KEYS_MAX ? (int)version : 1;
}

static bool needs_new_key(void) {
    char *file = options_find(settings.provider_options, "carillon.log.key_file");
    const bool has_file = file && *file;
    free(file);
    return !has_file && options_bool(settings.provider_options, "carillon.log.encryption", true);
}

void keyring_load_log_keys(void) {
    if (!find_functions() || !has_keyring()) {
        return;
    }
    const int newest = wanted_version();
    char name[32];
    bool has_newest = false;
    for (int version = 1; version <= newest; version++) {
        snprintf(name, sizeof name, "carillon_log_%d", version);
        has_newest = load(name);
    }
    if (has_newest || !needs_new_key()) {
        return;
    }
    if ((*keyring.generator)->generate(name, NULL, "AES", LOG_KEY_LENGTH) == 0 && load(name)) {
        server_log(WSREP_LOG_INFO, "Generated the key %s in the keyring", name);
    } else {
        server_log(WSREP_LOG_WARN, "The keyring cannot store the key %s for Carillon's log. Make it writable for one start, or set the "
                   "provider option carillon.log.key_file", name);
    }
}

void keyring_watch(void) {
    if (!log_is_encrypted() && has_keyring()) {
        log_encryption_needed(node_provider());
    }
}
