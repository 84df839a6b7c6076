// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.EntryKind;
import io.carillon.group.LogEntry;
import io.carillon.group.MemberId;
import io.carillon.group.ProtocolRange;
import io.carillon.group.message.Configuration;
import io.carillon.group.message.ConfigurationCodec;
import io.carillon.replicator.archive.ArchiveDuty;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.SubmissionQueue;
import org.jspecify.annotations.Nullable;

/** The node as its {@link ArchiveDuty} sees it. */
final class ArchiveSide implements ArchiveDuty.Side {
    private final ReplicatorContext node;
    private final LogEntry entry = new LogEntry();

    ArchiveSide(final ReplicatorContext node) {
        this.node = node;
    }

    @Override
    public MemberId self() {
        return node.self();
    }

    @Override
    public long nowNs() {
        return node.now();
    }

    @Override
    public boolean isActive() {
        return node.isActive();
    }

    @Override
    public long stableIndex() {
        return node.progress.stateCursor;
    }

    @Override
    public long stableSeqno() {
        return node.progress.stableSeqno;
    }

    @Override
    public long firstSeqno() {
        return node.readable.firstSeqno();
    }

    @Override
    public long deliveredIndex() {
        return node.progress.delivered;
    }

    @Override
    public boolean beginsBranch(final long index) {
        final Configuration view = !node.log().read(index, entry) ? null
            : ConfigurationCodec.decode(entry.epoch, index, entry.payload, 0, entry.payload.capacity());
        return view != null && view.knownLineage().restarts().stream().anyMatch(restart -> restart.seqno() == entry.seqno);
    }

    @Override
    public @Nullable Control logged(final long index) {
        return index > 0 && node.log().read(index, entry) && entry.kind == EntryKind.CONTROL
            ? node.codec.decode(ProtocolRange.OWN.newest(), entry.payload, 0, entry.payload.capacity()) : null;
    }

    @Override
    public void send(final Control control) {
        node.send(control, SubmissionQueue.NOBODY);
    }
}
