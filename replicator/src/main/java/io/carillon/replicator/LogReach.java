// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.certification.log.LogExtent;

/**
 * How far another process may read a node's log.
 *
 * @param firstSeqno the first seqno whose verdict, view and fragments the node has; {@code journaledSeqno + 1} if there is none.
 * @param settledSeqno up to this seqno the verdicts are in the journal, and the servers have decided which write sets they skip.
 * @param journaledSeqno the last seqno in the journal of verdicts.
 * @param certifiedSeqno the node's server has been given nothing after this seqno.
 * @param maySkip whether the group has servers of stock MySQL, which can skip a write set.
 */
public record LogReach(LogExtent extent, long firstSeqno, long settledSeqno, long journaledSeqno, long certifiedSeqno, boolean maySkip) {
}
