// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Uuids as text, in 36 characters with dashes.
#ifndef CARILLON_UUID_H
#define CARILLON_UUID_H

#include "wsrep_abi.h"

#include <string.h>

enum { UUID_TEXT_BYTES = 37 };

void uuid_to_text(const wsrep_uuid_t *uuid, char text[UUID_TEXT_BYTES]);
// Anything may follow it.
bool uuid_from_text(const char *text, wsrep_uuid_t *uuid);

static inline bool uuid_equal(const wsrep_uuid_t *a, const wsrep_uuid_t *b) { return memcmp(a->data, b->data, sizeof a->data) == 0; }

static inline bool uuid_defined(const wsrep_uuid_t *uuid) {
    static const wsrep_uuid_t none;
    return !uuid_equal(uuid, &none);
}

#endif
