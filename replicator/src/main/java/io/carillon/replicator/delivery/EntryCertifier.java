// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.delivery;

import io.carillon.certification.Certifier;
import io.carillon.certification.CertifierConfig;
import io.carillon.certification.KeySource;
import io.carillon.certification.Origin;
import io.carillon.certification.Verdict;
import io.carillon.certification.VerdictWindow;
import io.carillon.certification.WriteSetFlyweight;
import io.carillon.certification.conflict.ConflictJournal;
import io.carillon.group.LogEntry;
import io.carillon.group.MemberId;
import io.carillon.group.RingLog;
import io.carillon.group.RingMember;
import io.carillon.group.RingView;
import io.carillon.replicator.members.MemberInfo;
import io.carillon.wsrep.WriteSetLayout;
import java.util.Map;
import java.util.UUID;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Comes to the verdict on each WRITE_SET entry of the log, in order: its bytes or its fragments, the origin's presence, verdicts
 * known from an earlier life or from a donor, and the certifier for all others.
 */
final class EntryCertifier {
    private final int window;
    private final Certifier certifier;
    private final CertifiedEntry result = new CertifiedEntry();
    private final Verdict verdict = result.verdict;
    private final WriteSetFlyweight writeSet = result.writeSet;
    private final Origin origin = result.origin;
    private final UnsafeBuffer header = new UnsafeBuffer(new byte[WriteSetLayout.HEADER_LENGTH]);
    private final Fragments fragments;
    private final Presence presence = new Presence();
    private final LogEntry other = new LogEntry();
    private final ConflictJournal conflicts = new ConflictJournal();
    private VerdictWindow known;
    private RingLog log;
    private Verdict.Reason refusal = Verdict.Reason.REFUSED;
    /** What the journal is to hear of the latest entry, taken from its bytes while they are valid; null if nothing. */
    private ConflictJournal.Party failed;
    private long failedLastSeen;
    private String failedTable;
    private boolean isOpen;

    EntryCertifier(final CertifierConfig config, final EarlyData ahead) {
        window = config.window();
        fragments = new Fragments(window, ahead);
        certifier = new Certifier(config);
    }

    /**
     * Starts behind {@code seqno}.
     *
     * @param verdicts known verdicts of what follows, or null: everything before counts for nothing.
     * @param present who was present since when as of the last of these verdicts, or null.
     */
    void start(final RingLog newLog, final long seqno, final VerdictWindow verdicts, final Map<MemberId, Long> present) {
        log = newLog;
        known = verdicts;
        reset();
        presence.start(seqno, present);
        certifier.reset(seqno);
    }

    /** Goes on in another log of the same history. */
    void resume(final RingLog newLog) {
        log = newLog;
    }

    /** Forgets what is incomplete: the log does not continue this history. */
    void reset() {
        if (isOpen) {
            isOpen = false;
            fragments.forget(result.closed);
        }
        fragments.clear();
    }

    /** The order is at {@code seqno}. */
    void reached(final long seqno) {
        fragments.reached(seqno);
    }

    /** What the fragment belongs to; null if to nothing. */
    Fragments.Run fragment(final LogEntry e) {
        return fragments.add(e, log);
    }

    long fragmentsOpenSince() {
        return fragments.openSince();
    }

    /** The fragments of that call will have no end. */
    void withdraw(final MemberId member, final long call) {
        fragments.withdraw(member, call);
    }

    void view(final long seqno, final RingView view) {
        certifier.skip(seqno);
        fragments.view(view);
        presence.view(view);
        for (final RingMember member : view.members()) {
            final MemberInfo info = MemberInfo.of(member);
            conflicts.member(info.session(), info.name());
        }
    }

    /** Tells whether the latest entry needs more calls of {@link #certify}, until which its result is not valid. */
    boolean isOpen() {
        return isOpen;
    }

    /** What becomes of the entry; null: the log does not hold the fragments of one that is known to commit. */
    @Nullable CertifiedEntry certify(final LogEntry e) {
        if (isOpen) {
            step(e.seqno);
            return result;
        }
        result.closed = null;
        failed = null;
        origin.sessionMsb = 0;
        origin.sessionLsb = 0;
        origin.call = Origin.NOBODY;
        if (!origin.read(e.payload)) {
            certifier.refuse(e.seqno, Verdict.Reason.MALFORMED, verdict);
            return result;
        }
        writeSet.wrap(e.payload, 0, e.payload.capacity() - Origin.LENGTH);
        if (!writeSet.isValid()) {
            certifier.refuse(e.seqno, Verdict.Reason.MALFORMED, verdict);
            return result;
        }
        final KeySource keys = writeSet.fragmentCount() == 0 ? writeSet.keys() : fragmentedKeys(e);
        final boolean isKnown = known != null && e.seqno <= known.position();
        if (!isKnown && keys != null && isOrphaned(e)) {
            certifier.refuse(e.seqno, Verdict.Reason.REFUSED, verdict);
        } else if (!isKnown && keys == null) {
            certifier.refuse(e.seqno, refusal, verdict);
        } else if (isKnown && (e.seqno < known.first() || !known.commits(e.seqno))) {
            certifier.preload(e.seqno, origin.sessionMsb, origin.sessionLsb, writeSet, KeySource.EMPTY, false, verdict);
        } else if (keys != null) {
            certifier.start(e.seqno, origin.sessionMsb, origin.sessionLsb, writeSet, keys, isKnown, verdict);
            if (writeSet.fragmentCount() == 0) {
                certifier.finish(); // its keys are few, and valid only until the log is read again
            }
            step(e.seqno);
        } else {
            return null;
        }
        return result;
    }

    private void step(final long seqno) {
        isOpen = !certifier.step();
        if (!isOpen) {
            keepForJournal(seqno);
        }
    }

    /** A fragment of a streaming transaction that the servers rolled back when its origin was absent. */
    private boolean isOrphaned(final LogEntry e) {
        return writeSet.previousSeqno() >= 0 && presence.wasAbsentSince(new MemberId(e.originMsb, e.originLsb), writeSet.previousSeqno());
    }

    /**
     * Keys of a write set that travelled as fragments; null when the fragments are not what its header says, or began
     * so many seqnos ago that a member's log need not reach back to them.
     */
    private KeySource fragmentedKeys(final LogEntry e) {
        final Fragments.Run run = fragments.close(new MemberId(e.originMsb, e.originLsb), origin.call);
        result.closed = run;
        header.putBytes(0, writeSet.buffer(), 0, WriteSetLayout.HEADER_LENGTH);
        writeSet.wrap(header, 0, WriteSetLayout.HEADER_LENGTH);
        if (run == null || !run.sections.isValid(writeSet)) {
            refusal = run == null ? Verdict.Reason.REFUSED : Verdict.Reason.MALFORMED;
            return null;
        }
        result.sections = run.sections;
        return run.sections;
    }

    private void keepForJournal(final long seqno) {
        if (verdict.reason == Verdict.Reason.BEHIND_INDEX) {
            failed = party(seqno);
            failedLastSeen = writeSet.lastSeen();
        } else if (verdict.reason == Verdict.Reason.KEY_CONFLICT) {
            failed = party(seqno);
            final int table = verdict.conflictTable;
            failedTable = writeSet.fragmentCount() == 0 ? writeSet.tableName(table) : result.sections.tableName(writeSet, table);
        }
    }

    /** After the application was told of the verdict: this reads the other write set. */
    void noteConflict() {
        if (failed == null) {
            return;
        }
        if (verdict.reason == Verdict.Reason.BEHIND_INDEX) {
            conflicts.addBehind(failed, failedLastSeen, certifier.floor(), window);
            return;
        }
        final long at = verdict.conflictSeqno;
        final long index = log.indexOfSeqno(at);
        final boolean isHeld = index > 0 && log.read(index, other) && origin.read(other.payload)
            && other.payload.capacity() >= WriteSetLayout.HEADER_LENGTH + Origin.LENGTH;
        writeSet.wrap(isHeld ? other.payload : header, 0, WriteSetLayout.HEADER_LENGTH);
        conflicts.add(failedTable, verdict, failed, isHeld ? party(at) : ConflictJournal.Party.unknown(at));
    }

    private ConflictJournal.Party party(final long at) {
        return conflicts.party(at, new UUID(origin.sessionMsb, origin.sessionLsb), writeSet.trxId(), writeSet.connectionId());
    }

    ConflictJournal conflicts() {
        return conflicts;
    }

    /** Who has been present since when. */
    Map<MemberId, Long> present() {
        return presence.copy();
    }

    Certifier certifier() {
        return certifier;
    }
}
