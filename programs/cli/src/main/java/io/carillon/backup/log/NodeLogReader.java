// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.log;

import io.carillon.backup.feed.FeedGapException;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.feed.RecordReader;
import io.carillon.certification.log.JournalReader;
import io.carillon.certification.log.ReadOnlyLog;
import io.carillon.certification.log.Storage;
import io.carillon.certification.log.VerdictJournal;
import io.carillon.group.EntryKind;
import io.carillon.group.LogEntry;
import io.carillon.group.message.Configuration;
import io.carillon.group.message.ConfigurationCodec;
import io.carillon.replicator.LogReach;
import io.carillon.replicator.members.ServerViews;
import io.carillon.replicator.members.Votes;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.message.ControlCodec;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.View;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Turns the entries of a node's log into records. After an exception, the next call tries the same entry again. */
final class NodeLogReader implements RecordReader {
    /** A reader that has used up an answer within this time returns null once. Under load it would otherwise ask without a pause. */
    private static final long FRESH_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final NodeLog node;
    private final ReadOnlyLog log;
    private final JournalReader journal;
    private final WriteSetRecords writeSets;
    private final ControlCodec codec = new ControlCodec();
    private final LogEntry entry = new LogEntry();
    private final long firstSeqno;
    /** The write sets that this reader has returned as skipped. */
    private final Set<Long> skipped = new HashSet<>();
    private LogReach reach;
    private long freshUntilNs = System.nanoTime();
    private @Nullable ViewInForce view;
    private long nextIndex;

    private record ViewInForce(FeedRecord.ViewChange change, int protocol) {
    }

    private NodeLogReader(final NodeLog node, final LogReach reach, final long firstSeqno) {
        this.node = node;
        this.reach = reach;
        this.firstSeqno = firstSeqno;
        log = new ReadOnlyLog(Storage.FILES, node.stateDirectory(), reach.extent());
        journal = new JournalReader(Storage.FILES, node.stateDirectory(), reach.extent());
        writeSets = new WriteSetRecords(log);
    }

    static NodeLogReader open(final NodeLog node, final LogReach reach, final long seqno) throws IOException {
        final NodeLogReader reader = new NodeLogReader(node, reach, seqno);
        try {
            reader.enterView(reader.journal.viewAt(seqno).entry());
            reader.nextIndex = reader.log.indexOfSeqno(seqno);
            return reader;
        } catch (final IOException e) {
            try (reader) {
                throw reader.explain(e);
            }
        }
    }

    @Override
    public FeedRecord.ViewChange view() {
        return Objects.requireNonNull(view).change;
    }

    @Override
    public @Nullable FeedRecord next() throws IOException {
        try {
            final FeedRecord known = writeSets.hasPart() ? writeSets.nextPart() : nextWithin(node.latest());
            if (known != null) {
                return known;
            }
            final FeedRecord found = System.nanoTime() - freshUntilNs < 0 ? null : nextWithin(node.ask());
            freshUntilNs = System.nanoTime() + (found == null ? 0 : FRESH_NS);
            return found;
        } catch (final IOException e) {
            throw explain(e);
        }
    }

    private @Nullable FeedRecord nextWithin(final LogReach latest) throws IOException {
        log.extendTo(latest.extent());
        reach = latest;
        FeedRecord found = null;
        while (found == null && nextIndex <= reach.extent().endIndex()) {
            log.readHeader(nextIndex, entry);
            if (entry.seqno > reach.settledSeqno()) {
                return null;
            }
            if (entry.kind != EntryKind.FRAGMENT) {
                log.readPayload(entry);
            }
            found = switch (entry.kind) {
                case VIEW -> enterView(entry);
                case WRITE_SET -> writeSet();
                case CONTROL -> control();
                case CONFIG, FRAGMENT -> null;
            };
            nextIndex++;
        }
        return found;
    }

    private FeedRecord enterView(final LogEntry logged) throws IOException {
        final Configuration configuration =
            ConfigurationCodec.decode(logged.epoch, logged.index, logged.payload, 0, logged.payload.capacity());
        if (configuration == null) {
            throw new IOException("the view " + logged.seqno + " in " + node.stateDirectory() + " is not readable. Use another node's log");
        }
        final List<FeedRecord.Fork> forks = configuration.knownLineage().restarts().stream()
            .map(restart -> new FeedRecord.Fork(restart.stamp(), restart.seqno())).toList();
        final View shown = ServerViews.of(configuration.view(logged.seqno), new Gtid(configuration.group(), logged.seqno), null);
        view = new ViewInForce(new FeedRecord.ViewChange(shown, forks), configuration.protocol());
        return view.change;
    }

    private FeedRecord writeSet() throws IOException {
        final boolean maySkip = reach.maySkip() || !view().view().mySqlVersions().isEmpty();
        if (maySkip && node.skips().isSkipped(entry, reach.extent())) {
            skipped.add(entry.seqno);
            return writeSets.head(entry, VerdictJournal.LOST);
        }
        return writeSets.head(entry, journal.distanceOf(entry.seqno));
    }

    private @Nullable FeedRecord control() throws FeedGapException {
        return switch (codec.decode(Objects.requireNonNull(view).protocol, entry.payload, 0, entry.payload.capacity())) {
            case Control.Archived mark -> new FeedRecord.Mark(entry.seqno, mark.stable(), mark.clockMs());
            case Control.DdlFailed note -> new FeedRecord.FailedDdl(entry.seqno, note.seqno(), note.error());
            case Control.Altered note -> new FeedRecord.Altered(entry.seqno, note.database(), note.statement());
            case Control.VoteResult vote when vote.result() == Votes.SKIPS && vote.seqno() >= firstSeqno
                && !skipped.contains(vote.seqno()) -> throw new FeedGapException("the cluster has skipped write set " + vote.seqno()
                + " after most of its servers had committed it. What was read since that seqno is not the cluster's history any more");
            case Control.VoteResult vote when vote.result() == Votes.SKIPS -> new FeedRecord.Skipped(entry.seqno, vote.seqno());
            case null, default -> null;
        };
    }

    private IOException explain(final IOException e) {
        return switch (e) {
            case NoSuchFileException purged -> new FeedGapException("the node has purged its log beyond seqno "
                + Math.max(firstSeqno, entry.seqno) + " while it was read (" + purged.getMessage() + ")");
            case AccessDeniedException denied ->
                new IOException("cannot read " + denied.getFile() + ": permission denied. Run this as root or as the server's user", e);
            default -> e;
        };
    }

    @Override
    public void close() throws IOException {
        try (journal) {
            log.close();
        }
    }
}
