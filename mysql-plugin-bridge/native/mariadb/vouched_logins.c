// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "vouched_logins.h"

#include "base/endpoint_peer.h"
#include "base/symbols.h"
#include "login_plugins.h"

#include <stdatomic.h>
#include <stdbool.h>
#include <stddef.h>

enum { COMMAND_CONNECT = 11, LOGIN_ACCEPTED = -1, LOGIN_FAILED = 0 };

static struct {
    bool was_looked_for;
    void *(*current_session)(void);
    int (*command_of)(void *session);
} server;

enum { ED25519, PARSEC, CACHING_SHA2, PLUGINS };
static authenticate *_Atomic servers_own[PLUGINS];

// What follows COM_CHANGE_USER comes from the client, also on a connection that began with the endpoint's word.
static int check(int plugin, struct login_channel *channel, void *login) {
    if (server.command_of(server.current_session()) == COMMAND_CONNECT && endpoint_peer_of(login_socket(channel)).kind == PEER_VOUCHES) {
        unsigned char *ignored = NULL;
        return channel->read_packet(channel, &ignored) >= 0 ? LOGIN_ACCEPTED : LOGIN_FAILED; // only a read tells the server who logs in
    }
    return servers_own[plugin](channel, login);
}

static int check_ed25519(struct login_channel *channel, void *login) { return check(ED25519, channel, login); }
static int check_parsec(struct login_channel *channel, void *login) { return check(PARSEC, channel, login); }
static int check_caching_sha2(struct login_channel *channel, void *login) { return check(CACHING_SHA2, channel, login); }

// The account's definition says all that these plugins judge by, so the endpoint can tell whether the password is still the same.
static const struct {
    const char *name;
    authenticate *check;
} known[PLUGINS] = {[ED25519] = {"ed25519", check_ed25519},
                    [PARSEC] = {"parsec", check_parsec},
                    [CACHING_SHA2] = {"caching_sha2_password", check_caching_sha2}};

static bool finds_server(void) {
    if (!server.was_looked_for) {
        server.was_looked_for = true;
        *(void **)&server.current_session = symbol_address(SYMBOL_CURRENT_THD);
        *(void **)&server.command_of = symbol_address(SYMBOL_THD_CURRENT_COMMAND);
    }
    return server.current_session && server.command_of;
}

void vouched_logins_prepare(void) {
    for (size_t i = 0; i < PLUGINS && finds_server(); i++) {
        login_plugin_wrap(known[i].name, known[i].check, &servers_own[i]);
    }
}
