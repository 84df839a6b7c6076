// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server's side of a login, as far as the plugin takes part in it.
#ifndef CARILLON_MYSQL_LOGIN_ABI_H
#define CARILLON_MYSQL_LOGIN_ABI_H

#include "mysql/server/server_abi.h"

#include <sys/socket.h>

enum { AUDIT_CONNECTION = 1, AUDIT_LOGIN_ENDS = 1, AUDIT_DISCONNECTS = 2, AUDIT_USER_CHANGED = 4, AUDIT_LOGIN_BEGINS = 8 };

struct audit_connection {
    int subclass;
    int status; // the number of an error, or 0
    unsigned long thread_id;
    struct server_text user;
    struct server_text account_user;
};

enum { LOGIN_ACCEPTED = -1, LOGIN_FAILED = 0, HOST_IS_BLOCKED = 1 };

// The first read sends the greeting. A read fails if the account has another plugin, which the server then calls.
struct login_channel {
    int (*read_packet)(struct login_channel *, unsigned char **packet);
    int (*write_packet)(struct login_channel *, const unsigned char *packet, int length);
};

struct login {
    const char *user;
    unsigned user_length;
    const char *stored_password;
    unsigned long stored_length;
    char acts_as[97]; // empty where the server is to look for a proxied user
    char external_user[512];
    int used_password;
    const char *host_or_address;
    unsigned host_or_address_length;
    const char *retained_password; // of RETAIN CURRENT PASSWORD
    unsigned long retained_length;
};

typedef int authenticate(struct login_channel *, struct login *);

struct password_functions {
    int version;
    const char *client_plugin;
    authenticate *_Atomic check;
};

struct login_server {
    bool (*has_client_protocol)(const THD *); // the sessions of the X Protocol have no socket that the server knows
    int (*socket_of)(THD *);
    const bool *skips_names;
    const bool *requires_secure_transport;
    const char *const *localhost;
    int (*resolve)(struct sockaddr_storage *, const char *address, char **name, unsigned *errors);
    void (*forget_errors)(const char *address);
    void (*free)(void *);
    void (*clear_roles)(void *context);
};

extern struct login_server login_server;

// False: this build of the server lacks one of these, and the log has said so. From any thread.
bool login_server_bind(void);

_Static_assert(offsetof(struct login, used_password) == 644 && offsetof(struct login, retained_password) == 664, "logins");

#endif
