// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "client_address.h"

#include "base/park.h"
#include "base/provider.h"
#include "mysql/server/server.h"

#include <arpa/inet.h>
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

#define PATIENCE (10 * SECOND)

enum { LINE_BYTES = 128 };

bool client_address_parse(const char *line, struct client_address *address) {
    const bool is_command = strcmp(line, "COMMAND") == 0;
    *address = (struct client_address){.is_own = is_command || strcmp(line, "OWN") == 0, .is_command = is_command};
    char family = 0;
    char source[INET6_ADDRSTRLEN];
    if (address->is_own || sscanf(line, "PROXY TCP%c %45s ", &family, source) != 2 || (family != '4' && family != '6')) {
        return address->is_own;
    }
    const int kind = family == '4' ? AF_INET : AF_INET6;
    void *number = kind == AF_INET ? (void *)&((struct sockaddr_in *)&address->binary)->sin_addr
                                   : (void *)&((struct sockaddr_in6 *)&address->binary)->sin6_addr;
    address->binary.ss_family = (sa_family_t)kind;
    // Accounts name an IPv6 address in its shortest form.
    return inet_pton(kind, source, number) == 1 && inet_ntop(kind, number, address->text, sizeof address->text);
}

// The endpoint sends nothing more until it is greeted, so no read can take too much.
bool client_address_read(int socket, struct client_address *address) {
    char line[LINE_BYTES];
    size_t length = 0;
    const int64_t deadline = now_ns() + PATIENCE;
    while (length < 2 || memcmp(line + length - 2, "\r\n", 2) != 0) {
        const int64_t left = deadline - now_ns();
        const ssize_t got = recv(socket, line + length, sizeof line - length, MSG_DONTWAIT);
        if (got > 0) {
            length += (size_t)got;
        } else if (got == 0 || (errno != EAGAIN && errno != EINTR) || length == sizeof line || left <= 0) {
            return false;
        } else {
            poll(&(struct pollfd){.fd = socket, .events = POLLIN}, 1, (int)(left / MS) + 1);
        }
    }
    line[length - 2] = '\0';
    return client_address_parse(line, address);
}

static void set_text(void *context, const char *option, const char *value) {
    server.security->set_option(context, option, &(struct server_text){value, value ? strlen(value) : 0});
}

// The server keeps a third text, the name or else the address, for USER() and its messages. Only the search for an account renews that.
static void renew_shown_host(void *context) {
    static const char nobody[] = "a name that is longer than any account's user name";
    struct server_text host = {0};
    struct server_text address = {0};
    server.security->get_option(context, "host", &host);
    server.security->get_option(context, "ip", &address);
    server.security->find_account(context, nobody, host.at, address.at, NULL);
    set_text(context, "user", NULL);
}

bool client_address_assign(THD *thread, struct client_address *address) {
    void *context = NULL;
    char *name = NULL;
    unsigned errors = 0;
    if (server.security->get(thread, &context)) {
        server_raise(ER_UNKNOWN_ERROR, "The session has no security context");
        return false;
    }
    const int outcome = *login_server.skips_names ? 0 : login_server.resolve(&address->binary, address->text, &name, &errors);
    if (outcome == 0) {
        set_text(context, "ip", address->text);
        set_text(context, "host", name);
        renew_shown_host(context);
    } else if (outcome == HOST_IS_BLOCKED) {
        server_raise(ER_HOST_IS_BLOCKED, "Host '%s' is blocked because of many connection errors; unblock with 'mysqladmin flush-hosts'",
                     address->text);
    } else {
        server_raise(ER_BAD_HOST_ERROR, "Can't get hostname for your address");
    }
    if (name != *login_server.localhost) {
        login_server.free(name);
    }
    return outcome == 0;
}
