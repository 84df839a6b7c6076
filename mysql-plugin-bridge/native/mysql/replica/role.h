// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Which node replicates from the cluster's source. Nodes claim that role through the group. The role only spares them conflicts: the
// GTIDs keep a transaction from being applied twice, however many nodes send it.
#ifndef CARILLON_MYSQL_ROLE_H
#define CARILLON_MYSQL_ROLE_H

#include "base/park.h"
#include "base/wsrep_abi.h"
#include "write_set/binlog.h"

// The version of write sets from which on they can have a source's GTID. MariaDB and the plugin of earlier releases know version 4.
enum { PROTOCOL_WITH_SOURCE_GTIDS = 5 };

#define ROLE_NEEDS_NEWER_NODES                                                                                                             \
    "the cluster has a node of MariaDB or of an earlier release of Carillon, which would not keep the source's GTIDs. Upgrade or remove it"

// START REPLICA starts the threads before the node has claimed the role. They wait at most so long for the outcome.
#define ROLE_PATIENCE (3 * SECOND)

// A claim takes the role from a node with a lower one. The numbers are those of the write sets.
enum claim {
    CLAIM_NONE = 0,    // gives the role up
    CLAIM_STANDBY = 1, // the node would start its channels
    CLAIM_STOPPED = 2, // it has the role, and a client or an error has stopped a channel
    CLAIM_ASKED = 3,   // a client has just run START REPLICA on it
    CLAIM_RUNNING = 4
};

struct role {
    enum claim claim; // CLAIM_NONE: no node has claimed the role in this view
    bool is_own;      // stays true in a new view until another node has claimed the role
    bool is_possible; // all members know write sets with a source's GTID
    char node[WSREP_MEMBER_NAME_LEN];
};

struct role role_now(void);
// Sends the claim if it would change anything, and waits until this node has applied it.
void role_claim(enum claim claim);

// For appliers. Tells whether the write set is a claim.
bool role_hear(struct bytes events, const wsrep_uuid_t *origin);
// With each view. New members do not know the earlier claims, so the node that has the role claims it again.
void role_forget(const wsrep_view_info_t *view);

// A number that grows with each change of the role, and with role_wake.
uint32_t role_changes(void);
void role_await(uint32_t changes_seen, int64_t nanoseconds);
void role_wake(void);

#endif
