// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A MariaDB joiner compares its snapshot with the donor's catalog before it applies anything: docs/internals/copies.md.
#ifndef CARILLON_SNAPSHOT_CHECK_H
#define CARILLON_SNAPSHOT_CHECK_H

#include "base/wsrep_abi.h"

#include <stddef.h>

struct provider;

// The server has made this request for a snapshot of its files, in memory of malloc. After a rejected snapshot the request gets longer.
void snapshot_check_prepare(struct provider *p, void **request, size_t *length);
// The server has opened the snapshot. If that differs, this does not return: the server starts anew without a position, or exits.
void snapshot_check_files(struct provider *p, const wsrep_uuid_t *history);
// The script has failed. The first time, this does not return: DDL can make the donor's tool fail, so the server starts anew.
void snapshot_check_failed(struct provider *p);

#endif
