// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "endpoint_peer.h"

#include <stdbool.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

static const char RELAYS[] = "carillon-relays-";
static const char VOUCHES[] = "carillon-vouches-";

static bool is_of_own_user(int socket) {
    struct ucred peer = {0};
    socklen_t length = sizeof peer;
    return getsockopt(socket, SOL_SOCKET, SO_PEERCRED, &peer, &length) == 0 && length == sizeof peer && peer.uid == geteuid();
}

struct endpoint_peer endpoint_peer_of(int socket) {
    struct endpoint_peer peer = {.kind = PEER_NO_ENDPOINT};
    struct sockaddr_un address = {0};
    socklen_t length = sizeof address;
    if (getpeername(socket, (struct sockaddr *)&address, &length) != 0 || address.sun_family != AF_UNIX || address.sun_path[0] != '\0') {
        return peer;
    }
    _Static_assert(sizeof peer.name == sizeof address.sun_path, "the name keeps its closing zero");
    memcpy(peer.name, address.sun_path + 1, sizeof address.sun_path - 1);
    const bool vouches = strncmp(peer.name, VOUCHES, sizeof VOUCHES - 1) == 0;
    if (vouches || strncmp(peer.name, RELAYS, sizeof RELAYS - 1) == 0) {
        peer.kind = !is_of_own_user(socket) ? PEER_IMPOSTOR : vouches ? PEER_VOUCHES : PEER_RELAYS;
    }
    return peer;
}
