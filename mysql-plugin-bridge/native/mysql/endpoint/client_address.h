// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The first line of an endpoint's connection, which comes before the server's greeting: the PROXY protocol's header in its text form, or
// "OWN" for a session of the endpoint itself.
#ifndef CARILLON_MYSQL_CLIENT_ADDRESS_H
#define CARILLON_MYSQL_CLIENT_ADDRESS_H

#include "login_abi.h"

#include <netinet/in.h>

struct client_address {
    bool is_own;     // the session is the endpoint's own or a command's, and has no address
    bool is_command; // its driver knows no report of the account
    struct sockaddr_storage binary;
    char text[INET6_ADDRSTRLEN];
};

// `line` has no line end. False: it is no such line.
bool client_address_parse(const char *line, struct client_address *address);
// False: no such line has come in time.
bool client_address_read(int socket, struct client_address *address);
// The server then chooses the session's account as for a client that has connected from there. False: the session has its error.
bool client_address_assign(THD *thread, struct client_address *address);

#endif
