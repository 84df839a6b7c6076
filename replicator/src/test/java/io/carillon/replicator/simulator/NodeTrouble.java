// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

/** Kinds of trouble in a run of whole nodes, beside the ring's, that can be left out to see whether it fails without. */
enum NodeTrouble {
    /** Operators who start a server with gcomm://, whatever its group does. */
    BOOTSTRAPS,
    LONE_DEATHS,
    /** Statements in isolation, desync and resync. */
    OPERATIONS,
    DISK_FAULTS,
    SNAPSHOT_FAILURES,
    SLOW_APPLIERS,
    /** Servers whose last commits were not on the disk. */
    UNFLUSHED_COMMITS,
    LARGE_WRITE_SETS,
    READS,
    /** Statements that other write sets pass. With them the rows are spread over several tables. */
    LONG_DDL
}
