// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "logins.h"

#include "base/endpoint_peer.h"
#include "base/symbols.h"
#include "client_address.h"
#include "mysql/server/settings.h"

#include <pthread.h>
#include <stdatomic.h>
#include <string.h>
#include <unistd.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

// Of the login that this thread works on. A login does not change threads, but the thread may have given up an earlier one half way, so
// each fact holds only for the connection whose name it has.
static _Thread_local struct {
    struct endpoint_peer beginning; // the connection whose first login this is
    struct client_address address;
    struct endpoint_peer accepted; // the connection whose login one of the plugins below has accepted
} progress;

static struct endpoint_peer peer_of(THD *thread) {
    return login_server.has_client_protocol(thread) ? endpoint_peer_of(login_server.socket_of(thread))
                                                    : (struct endpoint_peer){.kind = PEER_NO_ENDPOINT};
}

static bool is_same(const struct endpoint_peer *one, const struct endpoint_peer *other) {
    return one->kind == other->kind && strcmp(one->name, other->name) == 0;
}

// ---- passwords

enum { CACHING_SHA2, SHA256, NATIVE, PLUGINS };
enum { REQUIRES_SECURE_TRANSPORT = 1, IS_PROXY = 2, RETAINS_PASSWORD = 4 };

static authenticate *servers_own[PLUGINS];

static XXH128_canonical_t digest_of(int plugin, struct server_text password, struct server_text retained) {
    XXH128_canonical_t digest;
    const uint64_t seed = XXH3_64bits_withSeed(retained.at, retained.length, (uint64_t)plugin);
    XXH128_canonicalFromHash(&digest, XXH3_128bits_withSeed(password.at, password.length, seed));
    return digest;
}

// The endpoint takes this packet out of the exchange. It lets a session go on at another server only if that still stores the password
// that was the current one at the session's login. Endpoints of earlier releases read only the digest of both passwords.
static bool report_account(int plugin, struct login_channel *channel, const struct login *login) {
    const struct server_text current = {.at = login->stored_password, .length = login->stored_length};
    const struct server_text retained = {.at = login->retained_password, .length = login->retained_length};
    const struct server_text none = {.at = ""};
    struct {
        char mark[8];
        uint8_t flags;
        XXH128_canonical_t both, current, retained;
    } report = {.mark = {'c', 'a', 'r', 'i', 'l', 'l', 'o', 'n'},
                .both = digest_of(plugin, current, retained),
                .current = digest_of(plugin, current, none),
                .retained = digest_of(plugin, retained, none)};
    report.flags = (*login_server.requires_secure_transport ? REQUIRES_SECURE_TRANSPORT : 0) |
                   (strcmp(login->acts_as, login->user) != 0 ? IS_PROXY : 0) | (retained.length > 0 ? RETAINS_PASSWORD : 0);
    return channel->write_packet(channel, (const unsigned char *)&report, sizeof report) == 0;
}

// Only the answer tells the server who logs in. MySQL 9 crashes if it has to greet without a scramble.
static int take_any_answer(struct login_channel *channel) {
    static const unsigned char scramble[] = "any answer will pass";
    unsigned char *ignored = NULL;
    const bool is_answered = channel->write_packet(channel, scramble, sizeof scramble) == 0 && channel->read_packet(channel, &ignored) >= 0;
    return is_answered ? LOGIN_ACCEPTED : LOGIN_FAILED;
}

// What follows COM_CHANGE_USER comes from the client, also on a connection that began with the endpoint's word.
static int check(int plugin, struct login_channel *channel, struct login *login) {
    const struct endpoint_peer peer = peer_of(server.current_thread());
    if (peer.kind != PEER_RELAYS && peer.kind != PEER_VOUCHES) {
        return servers_own[plugin](channel, login);
    }
    const bool is_vouched = peer.kind == PEER_VOUCHES && is_same(&peer, &progress.beginning);
    const int outcome = is_vouched ? take_any_answer(channel) : servers_own[plugin](channel, login);
    if (outcome != LOGIN_ACCEPTED) {
        return outcome;
    }
    progress.accepted = peer;
    return (is_vouched && progress.address.is_command) || report_account(plugin, channel, login) ? LOGIN_ACCEPTED : LOGIN_FAILED;
}

static int check_caching_sha2(struct login_channel *channel, struct login *login) { return check(CACHING_SHA2, channel, login); }
static int check_sha256(struct login_channel *channel, struct login *login) { return check(SHA256, channel, login); }
static int check_native(struct login_channel *channel, struct login *login) { return check(NATIVE, channel, login); }

// These are built into the server, and judge by nothing but what the account stores. MySQL 9 lacks the last one.
static void stand_before_password_plugins(void) {
    static const struct {
        enum symbol declaration;
        const char *name;
        authenticate *check;
    } known[PLUGINS] = {[CACHING_SHA2] = {SYMBOL_BUILTIN_CACHING_SHA2_PASSWORD_PLUGIN, "caching_sha2_password", check_caching_sha2},
                        [SHA256] = {SYMBOL_BUILTIN_SHA256_PASSWORD_PLUGIN, "sha256_password", check_sha256},
                        [NATIVE] = {SYMBOL_BUILTIN_MYSQL_NATIVE_PASSWORD_PLUGIN, "mysql_native_password", check_native}};
    for (size_t i = 0; i < PLUGINS; i++) {
        const struct plugin_descriptor *plugin = symbol_address(known[i].declaration);
        while (plugin && plugin->info && strcmp(plugin->name, known[i].name) != 0) { // MySQL 8.0 declares the last two in one array
            plugin++;
        }
        if (plugin && plugin->info) {
            struct password_functions *functions = plugin->info;
            servers_own[i] = functions->check;
            functions->check = known[i].check;
        }
    }
}

// ---- the events of a login

static bool begin(THD *thread, const struct endpoint_peer *peer) {
    if (peer->kind == PEER_IMPOSTOR) {
        server_raise(ER_ACCESS_DENIED_ERROR, "Access denied: an endpoint must run as the server's own system user, whose id is %u",
                     (unsigned)geteuid());
        return false;
    }
    if (!client_address_read(login_server.socket_of(thread), &progress.address) ||
        (progress.address.is_own && peer->kind != PEER_VOUCHES)) {
        server_raise(ER_HANDSHAKE_ERROR, "Bad handshake: the endpoint has not told its client's address");
        return false;
    }
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, stand_before_password_plugins); // so the logins of a server without endpoints stay as they are
    progress.beginning = *peer;
    return progress.address.is_own || client_address_assign(thread, &progress.address);
}

// The endpoint must see every trigger and routine, or it would move a session without what these have left in it. A server hides those
// from an account that lacks a privilege, so no grant is relied on.
static void give_all_privileges(THD *thread, struct server_text user) {
    void *context = NULL;
    char name[sizeof((struct login *)NULL)->acts_as] = "";
    if (user.length < sizeof name && !server.security->get(thread, &context)) {
        memcpy(name, user.at, user.length);
        login_server.clear_roles(context);
        server.skip_grants(context, name, "localhost");
    }
}

static bool end(THD *thread, const struct endpoint_peer *peer, const struct audit_connection *event) {
    const bool is_first = is_same(peer, &progress.beginning);
    if (is_first && !progress.address.is_own) {
        login_server.forget_errors(progress.address.text); // a load balancer's checks of the endpoint must not block its address
    }
    if (event->status != 0) {
        return true;
    }
    if (is_first && progress.address.is_own) { // here the endpoint's process is the client, so auth_socket is right, too
        give_all_privileges(thread, event->account_user);
        return true;
    }
    if (!is_same(peer, &progress.accepted)) { // auth_socket, for one, would take the endpoint's process for the client
        server_raise(ER_ACCESS_DENIED_ERROR, "Access denied for user '%.*s' through the endpoint: the account has no password that the "
                     "server stores. Use the server's own port or socket", (int)event->user.length, event->user.at);
        return false;
    }
    return true;
}

bool logins_admit(THD *thread, const struct audit_connection *event) {
    if (!settings.is_on || !login_server_bind()) {
        return true;
    }
    const struct endpoint_peer peer = peer_of(thread);
    if (peer.kind == PEER_NO_ENDPOINT) {
        return true;
    }
    if (event->subclass == AUDIT_LOGIN_BEGINS) {
        memset(&progress, 0, sizeof progress);
        return begin(thread, &peer);
    }
    const bool ok = end(thread, &peer, event);
    memset(&progress, 0, sizeof progress);
    return ok;
}
