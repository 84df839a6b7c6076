// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.undo;

import io.carillon.backup.feed.FeedRecord;
import java.util.UUID;

/** What the fragments of a streaming transaction have in common. */
record TransactionId(UUID origin, long number) {
    static TransactionId of(final FeedRecord.WriteSet writeSet) {
        return new TransactionId(writeSet.origin(), writeSet.transaction());
    }
}
