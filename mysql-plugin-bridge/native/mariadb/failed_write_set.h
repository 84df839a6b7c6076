// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// When an applier has rolled back a write set, MariaDB stores its seqno as the position, and only then tells the provider of the error.
// This file lets the provider hear of the error first, and keep the position where it is.
#ifndef CARILLON_FAILED_WRITE_SET_H
#define CARILLON_FAILED_WRITE_SET_H

#include <stdbool.h>
#include <stdint.h>

// `puts_off` runs on the applier's thread. If it returns true, the server goes on as if it had never been given the write set.
void failed_write_set_init(bool (*puts_off)(unsigned error, const char *message));
// Reads the server's account of a failure, "TEXT, Error_code: NUMBER;" for each condition. Returns the last number, or 0.
unsigned failed_write_set_error(const char *account, char *message, unsigned size);
// Removes the copy of the write set that the calling applier has written into the data directory for its failure.
void failed_write_set_remove_dump(int64_t seqno);

#endif
