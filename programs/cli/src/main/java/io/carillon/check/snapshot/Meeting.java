// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.snapshot;

import io.carillon.sql.Nodes;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.util.Map;

/** A way to read on all nodes while their data are at the same seqno. */
interface Meeting {
    /** What each node has read at {@code seqno}. */
    record Readings<T>(long seqno, Map<Server, T> values) {
    }

    /** Runs {@code read}, which must be short. Fails unless it can prove that the data of all nodes were at one seqno throughout. */
    <T> Readings<T> read(Nodes.Read<T> read) throws StepFailure, InterruptedException;

    static long lastCommitted(final Map<String, String> status) {
        return Long.parseLong(status.getOrDefault("wsrep_last_committed", "-1"));
    }
}
