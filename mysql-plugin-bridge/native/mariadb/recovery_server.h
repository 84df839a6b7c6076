// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Asks the server's program for the position of the data.
#ifndef CARILLON_RECOVERY_SERVER_H
#define CARILLON_RECOVERY_SERVER_H

#include "base/provider.h"
#include "base/wsrep_abi.h"

// So long a server that recovers may say nothing. Its engines report every few seconds what they do, however much there is.
#define RECOVERY_PATIENCE (300 * SECOND)

struct position {
    wsrep_gtid_t gtid;
    uint32_t domain; // of the server's own GTIDs; 0: none
};

// "uuid:seqno", also with ",domain-server-number" behind. False: none, or an undefined one.
bool recovery_parse(const char *text, struct position *position);
// Has another server open the data of this one, whose engines are still closed, and close it again, for `closing` at most after its answer.
// Without a position `reason` says why.
void recovery_ask(struct position *position, int64_t patience, int64_t closing, char *reason, size_t size);

#endif
