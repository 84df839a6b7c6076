// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "proxied_hosts.h"

#include "base/protections.h"
#include "base/symbols.h"
#include "login_plugins.h"

#include <limits.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>

// The beginning of the server's Security_context.
struct client_names {
    const char *host;
    const char *user;
    const char *address;
    char account[];
};

static struct {
    void *(*current_session)(void);
    char *(*account_of)(void *session, size_t *length);
    const char *(*host_of)(void *session);
    const char *(*address_of)(void *session);
    const char *skips_names;
    const unsigned long *connect_timeout_s;
} server;

static authenticate *_Atomic servers_check;
// Of the login that this thread checks.
static _Thread_local struct client_names *names;
static _Thread_local int (*servers_read)(struct login_channel *, unsigned char **payload);

static bool begins_with(const char *text, const char *beginning) { return strncmp(text, beginning, strlen(beginning)) == 0; }

// These are localhost also for a server that resolves names.
static bool is_loopback(const char *address) { return strcmp(address, "127.0.0.1") == 0 || strcmp(address, "::1") == 0; }

static bool names_other_host(const char *header) {
    return begins_with(header, "PROXY TCP") && !begins_with(header, "PROXY TCP4 127.0.0.1 ") && !begins_with(header, "PROXY TCP6 ::1 ") &&
           !begins_with(header, "PROXY TCP6 0:0:0:0:0:0:0:1 ");
}

// Copies what arrives first, and leaves it in the socket. The text is empty if nothing arrives in the time that a login has.
static void peek(int socket, char *text, size_t size) {
    const unsigned long ms = *server.connect_timeout_s * 1000;
    struct pollfd readable = {.fd = socket, .events = POLLIN};
    const ssize_t length = poll(&readable, 1, ms < INT_MAX ? (int)ms : INT_MAX) > 0 ? recv(socket, text, size - 1, MSG_PEEK) : 0;
    text[length > 0 ? length : 0] = 0;
}

// Returns NULL if the server has another layout.
static struct client_names *names_of_client(void) {
    void *session = server.current_session();
    size_t length = 0;
    struct client_names *found = (struct client_names *)(server.account_of(session, &length) - offsetof(struct client_names, account));
    if (found->host != server.host_of(session) || found->address != server.address_of(session)) {
        protection_turn_off(PROTECTION_CLIENT_HOSTS);
        return NULL;
    }
    return found;
}

// The server reads the header and chooses the account within one call, so the host name must go before that call.
static int read_login(struct login_channel *channel, unsigned char **payload) {
    const char *localhost = names->host;
    char first[32];
    channel->read_packet = servers_read;
    peek(login_socket(channel), first, sizeof first);
    names->host = names_other_host(first) ? NULL : localhost;
    const int result = servers_read(channel, payload);
    if (!names->address) {
        names->host = localhost; // the server has taken no address
        return result;
    }
    // A header that came late or in pieces was overlooked. The binary form, which begins with a return, comes from no endpoint.
    if (names->host && !is_loopback(names->address) && *first != '\r') {
        shutdown(login_socket(channel), SHUT_RDWR); // after a mere failure the server would try the account's other plugins
        return -1;
    }
    return result;
}

// Every login begins with this plugin, whichever one its account has. Only then has a session on the socket neither user nor address.
static int check(struct login_channel *channel, void *login) {
    names = names_of_client();
    if (!names || names->user || names->address) {
        return servers_check(channel, login);
    }
    servers_read = channel->read_packet;
    channel->read_packet = read_login;
    const int result = servers_check(channel, login);
    channel->read_packet = servers_read;
    return result;
}

void proxied_hosts_prepare(void) {
    if (!servers_check && symbol_bind(&server.skips_names, SYMBOL_OPT_SKIP_NAME_RESOLVE) && *server.skips_names &&
        symbol_bind(&server.current_session, SYMBOL_CURRENT_THD) && symbol_bind(&server.account_of, SYMBOL_THD_PRIV_USER) &&
        symbol_bind(&server.host_of, SYMBOL_THD_CLIENT_HOST) && symbol_bind(&server.address_of, SYMBOL_THD_CLIENT_IP) &&
        symbol_bind(&server.connect_timeout_s, SYMBOL_CONNECT_TIMEOUT)) {
        login_plugin_wrap("mysql_native_password", check, &servers_check);
    }
}
