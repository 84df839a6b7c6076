// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.delivery;

import io.carillon.certification.Certifier;
import io.carillon.certification.CertifierConfig;
import io.carillon.certification.FragmentedWriteSet;
import io.carillon.certification.Origin;
import io.carillon.certification.Verdict;
import io.carillon.certification.VerdictWindow;
import io.carillon.certification.WriteSetFlyweight;
import io.carillon.certification.conflict.ConflictJournal;
import io.carillon.group.Check;
import io.carillon.group.EntryKind;
import io.carillon.group.LogEntry;
import io.carillon.group.MemberId;
import io.carillon.group.ProtocolRange;
import io.carillon.group.RingLog;
import io.carillon.group.RingView;
import io.carillon.group.ViewReader;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.message.ControlCodec;
import io.carillon.sst.CertifiedOrder;
import io.carillon.wsrep.ReplicatedApplication;
import io.carillon.wsrep.SharedPositions;
import io.carillon.wsrep.WriteSetFlags;
import io.carillon.wsrep.WriteSetLayout;
import java.util.Map;
import java.util.UUID;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The second cursor on the log: certifies stable entries one by one and hands them to the application, as fast as it
 * takes them; the rest waits in the log.
 *
 * <p>Certifying here, not when an entry becomes stable, changes no verdict (it is a function of the order), and
 * nothing has to be remembered about what waits.
 */
public final class Delivery implements CertifiedOrder {
    /** What is not a write set. */
    public interface Listener {
        /** A view after the application's position. */
        void viewDelivered(RingView view);

        /** A control entry, at its place in the order. */
        void controlDelivered(long index, long seqno, MemberId origin, Control control);

        /** Tells whether this node is the origin. */
        boolean isOwn(long originMsb, long originLsb);

        /** Takes the call of the current session off the list of those that wait. False when nobody waits. */
        boolean takeCall(long sessionMsb, long sessionLsb, long call);

        /** The log does not hold what is needed. */
        void undeliverable(String what);
    }

    /** Entries and bytes of one pass: what waits for the next one is the ring's traffic. */
    private static final int PASS_ENTRIES = 2048;
    private static final long PASS_BYTES = 4 << 20;
    private static final int PART_LENGTH = 256 << 10;
    private static final UnsafeBuffer EMPTY = new UnsafeBuffer(new byte[0]);

    private final ViewReader views;
    private final ControlCodec codec;
    private final Listener listener;
    private final EarlyData ahead = new EarlyData();
    private final EntryCertifier entries;
    private final LogEntry entry = new LogEntry();
    private RingLog log;
    private @Nullable JournalWriter journal;
    private long cursor = -1;
    private long seqno = -1;
    private long position = -1;
    private SharedPositions shared = SharedPositions.unshared();
    /** Of the large write set that is being handed over, from where on, and up to where. */
    private FragmentedWriteSet sections;
    private long streamFrom;
    private long streamTo;
    private long passBytes;
    private boolean isCut;
    /** Of the latest view taken. */
    private int protocol = ProtocolRange.OWN.newest();
    /** Seqno of the view that has ended the latest view without outcomes of DDL. */
    private long outcomesSince = -1;

    public Delivery(final CertifierConfig config, final ViewReader views, final ControlCodec codec, final Listener listener) {
        this.views = views;
        this.codec = codec;
        this.listener = listener;
        entries = new EntryCertifier(config, ahead);
    }

    /** Sets who is told each position before the application can act upon it. */
    public void share(final SharedPositions positions) {
        shared = positions;
    }

    /** Sets who is told each view and verdict; before the first {@link #start}. */
    public void journal(final JournalWriter writer) {
        journal = writer;
    }

    private void reach(final long newPosition) {
        position = newPosition;
        shared.certified(newPosition);
    }

    /**
     * Starts behind the entry {@code index}, which has {@code seqnoThere}: certifies from there, delivers above
     * {@code applicationPosition}.
     *
     * @param verdicts known verdicts of what follows, or null: everything before counts for nothing.
     * @param present who was present since when as of the last of these verdicts, or null.
     */
    @Override
    public void start(final RingLog newLog, final long index, final long seqnoThere, final VerdictWindow verdicts,
        final Map<MemberId, Long> present,
        final long applicationPosition) {
        log = newLog;
        cursor = index;
        seqno = seqnoThere;
        reach(applicationPosition);
        streamFrom = 0;
        streamTo = 0;
        isCut = false;
        entries.start(newLog, seqnoThere, verdicts, present);
        if (journal != null) {
            journal.start(seqnoThere, verdicts);
        }
    }

    /** Goes on where it stopped, for an application that has everything delivered so far. */
    @Override
    public void resume(final RingLog newLog) {
        log = newLog;
        entries.resume(newLog);
    }

    /**
     * The application takes no more of this connection: a write set that it has only the beginning of comes again,
     * whole, with the next {@link #start}.
     */
    public void cutOff() {
        if (streamFrom < streamTo) {
            streamFrom = streamTo;
            position--;
            isCut = true;
        }
    }

    /** Tells whether the application at {@code applicationPosition} has exactly what was delivered, so that {@link #resume} goes on. */
    @Override
    public boolean continuesFrom(final long applicationPosition) {
        return isStarted() && !isCut && position == applicationPosition;
    }

    /** Forgets how far it is. What was told of it to others still holds: nothing that the application acts upon comes before a start. */
    public void reset() {
        cursor = -1;
        seqno = -1;
        position = -1;
        streamTo = 0;
        streamFrom = 0;
        entries.reset();
    }

    /** Forgets the history, too: the log does not continue it, and counts in another way. */
    public void forgetHistory() {
        reset();
        outcomesSince = -1;
        shared.certified(-1);
    }

    /** Tells whether {@link #start} was called since {@link #reset}. */
    @Override
    public boolean isStarted() {
        return cursor >= 0;
    }

    /** Delivers up to the entry {@code limit}, as far as the application takes it and a pass allows. */
    public void pass(final long limit, final ReplicatedApplication application) {
        passBytes = 0;
        ahead.connect(application);
        deliverPass(limit, application);
        ahead.flush();
    }

    private void deliverPass(final long limit, final ReplicatedApplication application) {
        for (int i = 0; i < PASS_ENTRIES && passBytes < PASS_BYTES; i++) {
            if (!finishStream(application) || cursor >= limit || application.isFeedFull()) {
                return;
            }
            if (!log.read(cursor + 1, entry)) {
                listener.undeliverable("the log does not hold the entry " + (cursor + 1) + ", its base is " + log.baseIndex());
                return;
            }
            deliver(entry, application);
        }
    }

    private void deliver(final LogEntry e, final ReplicatedApplication application) {
        passBytes += e.payload.capacity();
        entries.reached(e.seqno);
        final CertifiedEntry certified = e.kind == EntryKind.WRITE_SET ? entries.certify(e) : null;
        if (entries.isOpen()) {
            passBytes = PASS_BYTES; // the peers are answered first, and the next pass reads this entry again
            return;
        }
        cursor = e.index;
        seqno = e.seqno;
        switch (e.kind) {
            case VIEW -> view(e);
            case CONFIG -> {
            }
            case FRAGMENT -> fragment(e);
            case WRITE_SET -> {
                writeSet(e, certified, application);
                entries.noteConflict();
            }
            case CONTROL -> {
                final Control control = codec.decode(protocol, e.payload, 0, e.payload.capacity());
                if (control instanceof Control.Withdraw w) {
                    entries.withdraw(new MemberId(e.originMsb, e.originLsb), w.call());
                } else if (control != null) {
                    listener.controlDelivered(e.index, e.seqno, new MemberId(e.originMsb, e.originLsb), control);
                }
            }
        }
    }

    private void fragment(final LogEntry e) {
        final Fragments.Run run = entries.fragment(e);
        if (run != null && !listener.isOwn(e.originMsb, e.originLsb)) {
            ahead.give(run, e);
        }
    }

    private void view(final LogEntry e) {
        final RingView view = views.read(e);
        entries.view(e.seqno, view);
        outcomesSince = protocol < Control.Outcome.SINCE ? e.seqno : outcomesSince;
        protocol = view.protocol();
        if (journal != null) {
            journal.view(e);
        }
        if (e.seqno > position) {
            reach(e.seqno);
            listener.viewDelivered(view);
        }
    }

    private void writeSet(final LogEntry e, final @Nullable CertifiedEntry certified, final ReplicatedApplication application) {
        final long at = e.seqno;
        if (certified == null) {
            listener.undeliverable("the log does not hold the fragments of the write set " + at + "; a snapshot is needed");
            return;
        }
        if (journal != null) {
            journal.writeSet(e, certified.verdict);
        }
        if (at > position) {
            hand(at, certified, application);
        }
        if (certified.closed != null) {
            ahead.drop(certified.closed);
        }
    }

    private void hand(final long at, final CertifiedEntry certified, final ReplicatedApplication application) {
        Check.that(at == position + 1, "write set delivered out of order", at, position);
        reach(at);
        final Verdict verdict = certified.verdict;
        final Origin origin = certified.origin;
        final WriteSetFlyweight writeSet = certified.writeSet;
        final boolean wellFormed = verdict.reason != Verdict.Reason.MALFORMED;
        if (listener.takeCall(origin.sessionMsb, origin.sessionLsb, origin.call)) {
            if (verdict.reason == Verdict.Reason.OUTDATED) {
                application.onOutdated(origin.call, at, verdict.dependsOn, verdict.conflictSeqno);
            } else {
                application.onVerdict(origin.call, at, verdict.dependsOn, verdict.commits(), verdict.conflictSeqno);
            }
            return;
        }
        final UUID session = new UUID(origin.sessionMsb, origin.sessionLsb);
        final int flags = wellFormed ? writeSet.flags() | verdict.notes : WriteSetFlags.TRX_START | WriteSetFlags.TRX_END;
        if ((verdict.commits() || verdict.notes != 0) && writeSet.namesLength() <= WriteSetLayout.NAMES_DELIVERED_MAX) {
            handNames(certified, application);
        }
        if (!wellFormed) {
            application.onWriteSet(at, verdict.dependsOn, flags, false, session, -1, -1, 0, EMPTY, 0, 0);
        } else if (!verdict.commits()) {
            application.onWriteSet(at, verdict.dependsOn, flags, false, session, writeSet.trxId(),
                writeSet.connectionId(), 0, EMPTY, 0, 0);
        } else if (writeSet.fragmentCount() == 0) {
            final int length = (int) writeSet.dataLength();
            application.onWriteSet(at, verdict.dependsOn, flags, true, session, writeSet.trxId(),
                writeSet.connectionId(), length,
                writeSet.buffer(), writeSet.dataOffset(), length);
        } else if (ahead.isGiven(certified.closed)) {
            application.onWriteSetAhead(at, verdict.dependsOn, flags, session, writeSet.trxId(), writeSet.connectionId(),
                writeSet.dataLength(), ahead.take(certified.closed), writeSet.dataPosition());
        } else {
            sections = certified.sections;
            streamFrom = writeSet.dataPosition();
            streamTo = streamFrom + writeSet.dataLength();
            application.onWriteSet(at, verdict.dependsOn, flags, true, session, writeSet.trxId(), writeSet.connectionId(),
                writeSet.dataLength(), EMPTY, 0, 0);
        }
    }

    private static void handNames(final CertifiedEntry certified, final ReplicatedApplication application) {
        final WriteSetFlyweight writeSet = certified.writeSet;
        if (writeSet.fragmentCount() == 0) {
            application.onNames(writeSet.buffer(), writeSet.dataOffset() - writeSet.namesLength(), writeSet.namesLength());
        } else {
            application.onNames(certified.sections.names(writeSet), 0, writeSet.namesLength());
        }
    }

    /** Goes on with the data of a large write set. False when the application takes no more now. */
    private boolean finishStream(final ReplicatedApplication application) {
        while (streamFrom < streamTo) {
            if (application.isFeedFull() || passBytes >= PASS_BYTES) {
                return false;
            }
            final long length = Math.min(PART_LENGTH, streamTo - streamFrom);
            sections.read(streamFrom, length, (at, buffer, offset, count) -> application.onWriteSetPart(buffer, offset, count));
            streamFrom += length;
            passBytes += length;
        }
        return true;
    }

    /** Tells whether the next entry is a large write set whose certification has begun, and needs more passes. */
    public boolean isCertifying() {
        return entries.isOpen();
    }

    /** Tells whether the group has had a member of release 1.0.0 since the delivered {@code statement}, which may then have no outcome. */
    public boolean lacksOutcomesSince(final long statement) {
        return statement <= seqno && protocol < Control.Outcome.SINCE || statement < outcomesSince;
    }

    /** The seqno at which the oldest large write set began that is still being sent; {@link Long#MAX_VALUE} if there is none. */
    public long fragmentsOpenSince() {
        return entries.fragmentsOpenSince();
    }

    /** Index of the last entry taken. */
    @Override
    public long cursor() {
        return cursor;
    }

    /** Seqno as of {@link #cursor}. */
    public long seqno() {
        return seqno;
    }

    /** Last seqno that the application has or was given. */
    public long position() {
        return position;
    }

    /** Tells whether everything up to {@code limit} was delivered whole. */
    public boolean isComplete(final long limit) {
        return cursor >= limit && streamFrom >= streamTo;
    }

    public ConflictJournal conflicts() {
        return entries.conflicts();
    }

    /** Who has been present since when, as of {@link #cursor}. */
    @Override
    public Map<MemberId, Long> present() {
        return entries.present();
    }

    @Override
    public VerdictWindow verdicts() {
        return certifier().verdicts();
    }

    public Certifier certifier() {
        return entries.certifier();
    }
}
