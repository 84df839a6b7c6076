// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Where others reach this node: what the settings say, or a guess.
#ifndef CARILLON_MYSQL_ADDRESSES_H
#define CARILLON_MYSQL_ADDRESSES_H

#include "mysql/server/sql.h"

enum { HOST_BYTES = 256 };

struct address {
    char host[HOST_BYTES]; // of IPv6 without brackets
    unsigned port;
    char text[HOST_BYTES + 8];
};

// host, host:port, [host] or [host]:port. What the text lacks comes from `fallback`. False: it is none of these.
bool address_parse(const char *text, const struct address *fallback, struct address *address);

// False: a setting is wrong, and the server shuts down.
bool addresses_settle(struct sql *sql);
const char *address_of_node(void);
const struct address *address_for_clients(void);
const struct address *address_for_donors(void);

// Sockets that do not block. -1: `reason` says why there is none.
int address_listen(const struct address *address, const char **reason);
int address_connect(const struct address *address, int patience_ms, const char **reason);

#endif
