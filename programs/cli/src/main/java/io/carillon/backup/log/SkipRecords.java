// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.log;

import io.carillon.certification.log.LogExtent;
import io.carillon.certification.log.ReadOnlyLog;
import io.carillon.certification.log.Storage;
import io.carillon.group.EntryKind;
import io.carillon.group.LogEntry;
import io.carillon.group.ProtocolRange;
import io.carillon.replicator.members.Votes;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.message.ControlCodec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the write sets that MySQL servers have skipped. The record of a skip may be anywhere after its write set, so this searches all
 * stable entries ahead of the readers, each entry once.
 *
 * <p><b>Threading:</b> any thread.
 */
final class SkipRecords {
    private final Path stateDirectory;
    private final Set<Long> skipped = new HashSet<>();
    private final ControlCodec codec = new ControlCodec();
    private final LogEntry entry = new LogEntry();
    private @Nullable ReadOnlyLog log;
    private long edition;
    /** The entries after this index and up to {@link #searchedTo} have been searched. */
    private long searchedAfter;
    private long searchedTo;

    SkipRecords(final Path stateDirectory) {
        this.stateDirectory = stateDirectory;
    }

    /** Tells whether a record within {@code extent} says that {@code writeSet} is skipped. */
    synchronized boolean isSkipped(final LogEntry writeSet, final LogExtent extent) throws IOException {
        if (log == null || edition != extent.edition()) {
            log = new ReadOnlyLog(Storage.FILES, stateDirectory, extent);
            edition = extent.edition();
            skipped.clear();
            searchedTo = -1;
        }
        if (writeSet.index > searchedTo) {
            searchedAfter = writeSet.index;
            searchedTo = writeSet.index;
        }
        if (writeSet.index < searchedAfter || searchedTo < extent.endIndex()) {
            try (ReadOnlyLog ahead = log) {
                ahead.extendTo(extent);
                search(ahead, writeSet.index, searchedAfter);
                search(ahead, searchedTo, extent.endIndex());
            }
            searchedAfter = Math.min(searchedAfter, writeSet.index);
            searchedTo = Math.max(searchedTo, extent.endIndex());
        }
        return skipped.contains(writeSet.seqno);
    }

    private void search(final ReadOnlyLog ahead, final long afterIndex, final long lastIndex) throws IOException {
        for (long index = afterIndex + 1; index <= lastIndex; index++) {
            ahead.readHeader(index, entry);
            if (entry.kind == EntryKind.CONTROL) {
                ahead.readPayload(entry);
                final Control control = codec.decode(ProtocolRange.OWN.newest(), entry.payload, 0, entry.payload.capacity());
                if (control instanceof Control.VoteResult vote && vote.result() == Votes.SKIPS) {
                    skipped.add(vote.seqno());
                }
            }
        }
    }
}
