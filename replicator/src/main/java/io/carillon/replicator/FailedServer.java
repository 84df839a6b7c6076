// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

/**
 * A server that has stopped at the write set {@code seqno}, because it could not apply it, or had another outcome than its origin.
 *
 * @param awaitsChoice whether too few servers have that write set, so that an operator should choose whose data counts.
 * @param isChosen whether an operator has chosen this server's data for a new history. Only its own node knows that.
 */
public record FailedServer(String name, long seqno, String reason, boolean awaitsChoice, boolean isChosen) {
}
