// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cluster;

import java.util.List;

/**
 * All write sets of connections that were given up, beyond a seqno, in their order.
 *
 * @param after none at or below it is listed.
 * @param settled seqno at which nothing more of them could commit.
 */
public record WriteSetFates(long after, long settled, List<WriteSetFate> all) {
    /**
     * One write set.
     *
     * @param connection id of the server's connection that wrote it.
     * @param commits whether certification accepted it.
     * @param isEnd whether it ends its transaction; a fragment of a streaming transaction does not.
     */
    public record WriteSetFate(long connection, long seqno, boolean commits, boolean isEnd) {
    }

    public WriteSetFates {
        all = List.copyOf(all);
    }
}
