// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.group.Check;
import io.carillon.group.EntryKind;
import io.carillon.group.MemberId;
import io.carillon.group.simulator.NodeProcess;
import io.carillon.group.simulator.Xoshiro256;
import io.carillon.replicator.Replicator;
import io.carillon.replicator.archive.ArchiveDuty;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.message.ControlCodec;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.agrona.concurrent.UnsafeBuffer;

/** A place, the archivers that fill it, and the rules that the group must keep for them (docs/internals/simulator.md, "The archive"). */
final class SimulatedArchive {
    private static final long LOOK_NS = 250_000_000L;
    private static final int CLOCK_SKEW_MS = 20_000;

    private final Xoshiro256 random;
    private final int window;
    private final boolean overstates;
    private final double outages;
    private final ControlCodec codec = new ControlCodec();
    private final Map<Integer, Long> markIndexes = new HashMap<>();
    /** The last bids in this view. */
    private final Map<MemberId, Control.ArchiveBid> bids = new HashMap<>();
    private MemberId marker = MemberId.NONE;
    private Control.Archived lastMark = new Control.Archived(0, -1, -1, 0);
    private long stableSeqno;
    private long end = -1;
    private boolean isAway;
    private int purges;

    /** {@code overstates} plants a bug: archivers report what they have read, although the store has not taken it. */
    SimulatedArchive(final long seed, final int window, final boolean overstates) {
        random = Xoshiro256.stream(seed, "archive");
        this.window = window;
        this.overstates = overstates;
        outages = random.nextDouble() / 5;
    }

    int purges() {
        return purges;
    }

    void sidecarStarts(final ServerHost host, final Replicator replicator, final NodeProcess process) {
        final int skewMs = random.below(CLOCK_SKEW_MS);
        replicator.archive().begin(() -> "/backup", () -> stableSeqno + skewMs);
        replicator.archive().recall(random.chance(0.2) ? 0 : markIndexes.getOrDefault(host.number(), 0L));
        process.later(LOOK_NS, () -> look(host, replicator, process));
    }

    private void look(final ServerHost host, final Replicator replicator, final NodeProcess process) {
        process.later(LOOK_NS, () -> look(host, replicator, process));
        final ArchiveDuty duty = replicator.archive();
        markIndexes.put(host.number(), duty.markIndex());
        if (duty.turn() != ArchiveDuty.NO_TURN) {
            isAway = !host.isHealed() && isAway != random.chance(outages);
            final long read = Math.min(stableSeqno, host.table().seqno());
            end = isAway ? end : Math.max(end, read);
            duty.report(duty.turn(), overstates ? read : isAway ? -1 : end, isAway, false);
        }
    }

    /** A node has purged its log, whose base was at the seqno {@code before}. */
    void purged(final long before, final long after) {
        if (after > before) {
            purges++;
            Check.that(after + window <= end, "a log keeps what the archive lacks, with its fragments: base, archive's end", after, end);
        }
    }

    void stable(final long seqno, final MemberId origin, final EntryKind kind, final byte[] payload) {
        stableSeqno = seqno;
        if (kind == EntryKind.VIEW) {
            bids.clear();
            marker = MemberId.NONE;
        }
        final Control control = kind != EntryKind.CONTROL ? null
            : codec.decode(Control.Archived.SINCE, new UnsafeBuffer(payload), 0, payload.length);
        if (control instanceof Control.ArchiveBid bid) {
            bids.put(origin, bid);
            marker = origin.equals(marker) && !bid.claims() ? MemberId.NONE : marker;
        } else if (control instanceof Control.Archived mark) {
            judge(origin, mark);
        }
    }

    private void judge(final MemberId origin, final Control.Archived mark) {
        Check.that(mark.stored() <= end, "a mark says only what is stored: stored, archive's end", mark.stored(), end);
        Check.that(mark.stable() <= stableSeqno, "a mark names no later seqno than its own", mark.stable(), stableSeqno);
        if (bids.containsKey(origin)) { // else it was on its way when the view changed
            Check.that(marker.equals(MemberId.NONE) || marker.equals(origin), "one member archives at a time");
            Check.that(!marker.equals(origin) || mark.clockMs() >= lastMark.clockMs(), "an archiver's time does not go back");
            marker = origin;
            lastMark = mark;
        }
    }

    /** What a node of the healed cluster has yet to learn or to do. */
    Optional<String> unsettled(final MemberId member, final ArchiveDuty duty) {
        final boolean isSettled = lastMark.stable() == stableSeqno && duty.stored() == stableSeqno
            && member.equals(marker) == (duty.turn() != ArchiveDuty.NO_TURN);
        return isSettled ? Optional.empty() : Optional.of("knows " + duty.stored() + " of " + stableSeqno + " to be archived, in turn "
            + duty.turn() + ", after " + lastMark + ", with " + bids.values());
    }
}
