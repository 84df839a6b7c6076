// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import java.util.List;

/**
 * What became of the write sets of connections that were given up.
 *
 * @param after none at or below it is listed: as asked, or more, since what is needed to tell is not kept for ever.
 * @param settled last seqno that was looked at: nothing more of them can commit.
 * @param all in their order.
 */
public record WriteSetOutcomes(long after, long settled, List<Outcome> all) {
    /**
     * One write set.
     *
     * @param connection id of the connection in the server that wrote it.
     * @param commits whether it takes effect: it passed certification, and is no rollback.
     * @param isEnd whether it ends its transaction.
     */
    public record Outcome(long connection, long seqno, boolean commits, boolean isEnd) {
    }

    public WriteSetOutcomes {
        all = List.copyOf(all);
    }
}
