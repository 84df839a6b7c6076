// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Lets the endpoint log in for a client whose password another server has judged. A signature, as ed25519 and PARSEC use, is good for one
// login only, so without this help such a session would end with its server. Only the check of the password is left out: the server
// chooses the account, and applies its lock, expiry, limits and roles as at any login.
#ifndef CARILLON_VOUCHED_LOGINS_H
#define CARILLON_VOUCHED_LOGINS_H

// To be called by one thread, again and again while the server takes connections: a plugin can be installed at any time.
void vouched_logins_prepare(void);

#endif
