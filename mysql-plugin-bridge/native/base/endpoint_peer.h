// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Tells the connections of Carillon's endpoint from all others at the server's Unix socket. The endpoint binds its end to an abstract
// name that says what the connection is for. Anybody can bind such a name, so it counts only if the kernel confirms that the peer runs as
// the server's own system user, who can read and write all data anyway.
#ifndef CARILLON_ENDPOINT_PEER_H
#define CARILLON_ENDPOINT_PEER_H

enum endpoint_peer_kind {
    PEER_NO_ENDPOINT,
    PEER_IMPOSTOR, // has such a name, but another system user
    PEER_RELAYS,   // a client logs in through the endpoint, and the server judges its password
    PEER_VOUCHES   // another server has judged the password, or the session is the endpoint's own
};

enum { ENDPOINT_PEER_NAME_BYTES = 108 };

struct endpoint_peer {
    enum endpoint_peer_kind kind;
    char name[ENDPOINT_PEER_NAME_BYTES]; // differs for each connection
};

struct endpoint_peer endpoint_peer_of(int socket);

#endif
