// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "addresses.h"

#include "mysql/server/settings.h"
#include "node.h"

#include <arpa/inet.h>
#include <errno.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

enum { SNAPSHOT_PORT = 4444 };

static struct address node;
static struct address clients;
static struct address donors;

bool address_parse(const char *text, const struct address *fallback, struct address *address) {
    struct address parsed = *fallback;
    if (*text && strcasecmp(text, "AUTO") != 0) {
        const bool has_brackets = *text == '[';
        const char *host = text + has_brackets;
        const bool is_bare_ipv6 = !has_brackets && strchr(text, ':') != strrchr(text, ':');
        const size_t length = strcspn(host, has_brackets ? "]" : is_bare_ipv6 ? "" : ":");
        if (length == 0 || length >= sizeof parsed.host || (has_brackets && host[length] != ']')) {
            return false;
        }
        snprintf(parsed.host, sizeof parsed.host, "%.*s", (int)length, host);
        const char *rest = host + length + has_brackets;
        if (*rest) {
            char *end = NULL;
            const unsigned long port = strtoul(rest + 1, &end, 10);
            if (*rest != ':' || *end || port == 0 || port > UINT16_MAX) {
                return false;
            }
            parsed.port = (unsigned)port;
        }
    }
    *address = parsed;
    snprintf(address->text, sizeof address->text, strchr(parsed.host, ':') ? "[%s]:%hu" : "%s:%hu", parsed.host, (uint16_t)parsed.port);
    return true;
}

// The address that the server is bound to, if that is one and others can reach it; else the machine's first.
static void guess_host(const char *bound, char host[HOST_BYTES]) {
    struct in_addr address;
    if (bound && inet_pton(AF_INET, bound, &address) == 1 && address.s_addr != INADDR_ANY && strncmp(bound, "127.", 4) != 0) {
        snprintf(host, HOST_BYTES, "%s", bound);
        return;
    }
    snprintf(host, HOST_BYTES, "127.0.0.1");
    struct ifaddrs *all = NULL;
    if (getifaddrs(&all) != 0) {
        return;
    }
    for (const struct ifaddrs *one = all; one; one = one->ifa_next) {
        if (one->ifa_addr && one->ifa_addr->sa_family == AF_INET && (one->ifa_flags & (IFF_UP | IFF_LOOPBACK)) == IFF_UP) {
            inet_ntop(AF_INET, &((const struct sockaddr_in *)one->ifa_addr)->sin_addr, host, HOST_BYTES);
            break;
        }
    }
    freeifaddrs(all);
}

static bool settle(const char *variable, const char *text, unsigned port, struct address *address) {
    struct address fallback = node;
    fallback.port = port;
    const bool ok = address_parse(text, &fallback, address);
    if (!ok) {
        node_fail("%s=%s is no address: write host or host:port", variable, text);
    }
    return ok;
}

bool addresses_settle(struct sql *sql) {
    char *bound = sql_value(sql, "SELECT @@bind_address");
    guess_host(bound, node.host);
    free(bound);
    return settle("wsrep_node_address", settings.node_address, 0, &node) &&
           settle("wsrep_node_incoming_address", settings.node_incoming_address, *server.port, &clients) &&
           settle("wsrep_sst_receive_address", settings.sst_receive_address, SNAPSHOT_PORT, &donors);
}

const char *address_of_node(void) { return *settings.node_address ? settings.node_address : node.host; }

const struct address *address_for_clients(void) { return &clients; }

const struct address *address_for_donors(void) { return &donors; }

static int error_of_listen(int fd, const struct addrinfo *at) {
    const int on = 1;
    setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    return bind(fd, at->ai_addr, at->ai_addrlen) == 0 && listen(fd, SOMAXCONN) == 0 ? 0 : errno;
}

static int error_of_connect(int fd, const struct addrinfo *at, int patience_ms) {
    int error = connect(fd, at->ai_addr, at->ai_addrlen) == 0 ? 0 : errno;
    if (error == EINPROGRESS) {
        socklen_t length = sizeof error;
        error = ETIMEDOUT;
        if (poll(&(struct pollfd){.fd = fd, .events = POLLOUT}, 1, patience_ms) == 1) {
            getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &length);
        }
    }
    return error;
}

// The connection of joiner and donor is silent for hours, and each must notice when the other's machine is gone.
static void keep_alive(int fd) {
    setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &(int){1}, sizeof(int));
    setsockopt(fd, IPPROTO_TCP, TCP_KEEPIDLE, &(int){5}, sizeof(int));
    setsockopt(fd, IPPROTO_TCP, TCP_KEEPINTVL, &(int){2}, sizeof(int));
    setsockopt(fd, IPPROTO_TCP, TCP_KEEPCNT, &(int){5}, sizeof(int));
}

// Listens where `patience_ms` is 0.
static int open_socket(const struct address *address, int patience_ms, const char **reason) {
    char port[8];
    snprintf(port, sizeof port, "%hu", (uint16_t)address->port);
    struct addrinfo *all = NULL;
    const int unknown = getaddrinfo(address->host, port, &(struct addrinfo){.ai_socktype = SOCK_STREAM}, &all);
    if (unknown) {
        *reason = gai_strerror(unknown);
        return -1;
    }
    int fd = -1;
    for (const struct addrinfo *at = all; at && fd < 0; at = at->ai_next) {
        fd = socket(at->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
        if (fd >= 0) {
            keep_alive(fd);
        }
        const int error = fd < 0 ? errno : patience_ms ? error_of_connect(fd, at, patience_ms) : error_of_listen(fd, at);
        *reason = strerror(error);
        if (error && fd >= 0) {
            close(fd);
            fd = -1;
        }
    }
    freeaddrinfo(all);
    return fd;
}

int address_listen(const struct address *address, const char **reason) { return open_socket(address, 0, reason); }

int address_connect(const struct address *address, int patience_ms, const char **reason) {
    return open_socket(address, patience_ms, reason);
}
