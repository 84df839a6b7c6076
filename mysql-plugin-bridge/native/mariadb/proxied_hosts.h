// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Keeps the clients of endpoints from the accounts for localhost. An endpoint connects by the Unix socket, and sends its client's address
// in a PROXY header. With skip_name_resolve MariaDB takes that address, but also keeps the socket's host name.
#ifndef CARILLON_PROXIED_HOSTS_H
#define CARILLON_PROXIED_HOSTS_H

// To be called by one thread, before endpoints learn that the server takes connections.
void proxied_hosts_prepare(void);

#endif
