// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server's side of the encryption of the sidecar's log (docs/security.md). The state is the process's, as the server's keys are.
#ifndef CARILLON_LOG_ENCRYPTION_H
#define CARILLON_LOG_ENCRYPTION_H

#include <stdbool.h>
#include <stdint.h>

struct frame_out;
struct provider;

enum { LOG_KEY_LENGTH = 32, LOG_KEYS_MAX = 255 };

// Before init(): a key from the server's keyring, for every sidecar of this server. The last one is the newest.
void log_keys_add(const uint8_t key[LOG_KEY_LENGTH]);
// Appends these keys to a HELLO. They are not among the options, which clients can read.
void log_keys_put(struct frame_out *hello);

// Notes what the sidecar has said in its WELCOME.
void log_encryption_set(bool is_on);
bool log_is_encrypted(void);

// The server has keys for its tables. Warns once if the log is not encrypted.
void log_encryption_needed(const struct provider *p);
// Asks a MariaDB server that accepts clients whether it has such keys. Only the first call does anything.
void log_encryption_ask_mariadb(const struct provider *p);

#endif
