// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// An XID as the server and its engines have it, and the one in which engines keep a position: 7 letters, a version, uuid, seqno and, in
// version 'f', domain, server id and number of a GTID.
#ifndef CARILLON_XID_H
#define CARILLON_XID_H

#include <stdbool.h>
#include <string.h>

struct xid {
    long format;
    long gtrid_length;
    long bqual_length;
    char data[128];
};

enum { XID_VERSION = 7, XID_UUID = 8, XID_SEQNO = 24, XID_DOMAIN = 32, XID_SERVER_ID = 36, XID_COUNT = 40 };

static inline bool xid_is_position(const struct xid *xid) { return xid->format > 0 && memcmp(xid->data, "WSREPXi", XID_VERSION) == 0; }

#endif
