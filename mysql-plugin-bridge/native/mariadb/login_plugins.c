// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "login_plugins.h"

#include "base/symbols.h"

#include <pthread.h>
#include <string.h>

enum { AUTHENTICATION_PLUGIN = 7 };

struct password_functions {
    int version;
    const char *client_plugin;
    authenticate *_Atomic check;
};

struct plugin_name {
    const char *at;
    size_t length;
};

struct loaded_plugin {
    struct plugin_name name;
    const struct {
        int type;
        struct password_functions *functions;
    } *declaration;
};

int login_socket(struct login_channel *channel) {
    struct connection_facts facts = {.socket = -1};
    channel->describe(channel, &facts);
    return facts.socket;
}

void login_plugin_wrap(const char *name, authenticate *check, authenticate *_Atomic *servers_own) {
    struct loaded_plugin *(*lock)(void *session, const struct plugin_name *, int type) = NULL;
    void (*unlock)(void *session, struct loaded_plugin *) = NULL; // a debug build has another type
    if (!symbol_bind(&lock, SYMBOL_PLUGIN_LOCK_BY_NAME) || !symbol_bind(&unlock, SYMBOL_PLUGIN_UNLOCK)) {
        return;
    }
    struct loaded_plugin *plugin = lock(NULL, &(struct plugin_name){name, strlen(name)}, AUTHENTICATION_PLUGIN);
    if (!plugin) {
        return;
    }
    struct password_functions *functions = plugin->declaration->functions;
    static pthread_mutex_t wrapping = PTHREAD_MUTEX_INITIALIZER;
    pthread_mutex_lock(&wrapping);
    if (functions->check != check) {
        *servers_own = functions->check;
        functions->check = check;
    }
    pthread_mutex_unlock(&wrapping);
    unlock(NULL, plugin);
}
