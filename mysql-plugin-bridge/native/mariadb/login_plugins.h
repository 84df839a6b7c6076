// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Puts a function of the provider in front of one of the server's plugins for passwords.
#ifndef CARILLON_LOGIN_PLUGINS_H
#define CARILLON_LOGIN_PLUGINS_H

struct connection_facts {
    int protocol;
    int socket;
    int of_later_versions[6];
};

struct login_channel {
    int (*read_packet)(struct login_channel *, unsigned char **payload);
    void *write_packet;
    void (*describe)(struct login_channel *, struct connection_facts *);
};

typedef int authenticate(struct login_channel *, void *login);

// Returns the socket of the connection that logs in, or -1.
int login_socket(struct login_channel *channel);
// If the plugin is loaded, `check` replaces its function, which is first stored in `servers_own`. A second call changes nothing.
void login_plugin_wrap(const char *name, authenticate *check, authenticate *_Atomic *servers_own);

#endif
