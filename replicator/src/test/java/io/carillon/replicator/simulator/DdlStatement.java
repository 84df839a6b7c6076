// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

/**
 * An ALTER TABLE. It rebuilds its table, so every row there has its seqno as version afterwards.
 *
 * @param table its number.
 * @param rows that it changes; none if it fails on all nodes.
 * @param usualNs how long it takes on a node of usual speed.
 * @param failsOn the one node that reports an error although the others have none; -1: there is none. Its data does not differ, because
 *     that node wins the vote if it is alone, and no product could keep the tables equal then.
 */
record DdlStatement(int table, int[] rows, long usualNs, int failsOn) {
    /** Tells whether one of {@code tables} is its table. */
    boolean changes(final int tables) {
        return (tables >> table & 1) != 0;
    }

    boolean failsEverywhere() {
        return rows.length == 0;
    }
}
