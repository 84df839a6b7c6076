// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Logins through Carillon's endpoint. The server does all that it does at any login, but takes the client's address from the endpoint.
// Where the endpoint vouches for a client, only the check of the password is left out.
#ifndef CARILLON_MYSQL_LOGINS_H
#define CARILLON_MYSQL_LOGINS_H

#include "login_abi.h"

// False: the session has its error, and ends.
bool logins_admit(THD *thread, const struct audit_connection *event);

#endif
