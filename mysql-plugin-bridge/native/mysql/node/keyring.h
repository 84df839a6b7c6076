// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Only a server with a keyring can encrypt tables. Such a server keeps the keys of the sidecar's log in that keyring, too.
#ifndef CARILLON_MYSQL_KEYRING_H
#define CARILLON_MYSQL_KEYRING_H

// Before the provider starts: hands it the keys up to carillon.log.key_version, and generates that one if it is missing.
void keyring_load_log_keys(void);
// Called regularly, since a running server can get a keyring: warns if there is one and the log is not encrypted.
void keyring_watch(void);

#endif
