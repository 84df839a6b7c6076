// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification;

import io.carillon.group.Check;
import io.carillon.wsrep.KeyType;
import io.carillon.wsrep.Seqno;
import io.carillon.wsrep.WriteSetFlags;
import io.carillon.wsrep.WriteSetLayout;

/**
 * Gives every write set its verdict, in order. Its state is a function of the ordered stream: members that were fed the
 * same stream from the same base agree.
 *
 * <p>Every seqno after {@link #reset} must be given exactly once, ascending, to one of {@link #certify}, {@link
 * #preload}, {@link #refuse} and {@link #skip}.
 *
 * <p><b>Rebuilding:</b> a verdict depends on verdicts before it, so that the last {@code window} write sets alone are
 * not enough to continue: their verdicts are needed, too. A member that continues (from its own log, or joining) takes
 * a {@link VerdictWindow}, its own that it kept or a synced member's that came as a CONTROL entry, resets to {@code
 * first() - 1}, gives the write sets up to its {@code position()} to {@link #preload} with the verdicts found there,
 * and certifies from then on. All members that are in the index from an earlier base than that agree with it.
 *
 * <p><b>Threading:</b> engine's thread only; it uses a helper thread within a call.
 */
public final class Certifier implements AutoCloseable {
    /**
     * Such a write set waits for all before it, and all after it wait for it. That holds for DDL, too, because a server takes metadata
     * locks that no key names: an insert into a parent table locks its children.
     */
    private static final int APPLIED_ALONE = WriteSetFlags.ISOLATION | WriteSetFlags.PA_UNSAFE;

    private enum Stage { ADMISSION, TEST, PUT, CLEAN_UP, DONE }

    /** The write set at {@link #position}, while its verdict is open. */
    private static final class Work {
        private Stage stage = Stage.DONE;
        private WriteSetFlyweight writeSet = new WriteSetFlyweight();
        private Verdict verdict = new Verdict();
        private long originMsb;
        private long originLsb;
        private boolean isKnown;
        private long reference;
    }

    private final Work work = new Work();
    private final KeyIndex index;
    private final OriginIds origins = new OriginIds();
    private final KeySchemes schemes = new KeySchemes();
    private final KeyProbe probe = new KeyProbe();
    private final KeySteps steps;
    private final VerdictWindow verdicts;
    private final CertifierStatistics statistics = new CertifierStatistics();
    private long position;
    private long lastUnsafe;
    private long committed;
    private boolean optimisticApply = true;

    public Certifier(final CertifierConfig config) {
        this(config, Runtime.getRuntime().availableProcessors() > 1, LargeKeySet.BATCH_MAX);
    }

    /**
     * The same, saying whether a second thread helps with large write sets, and how many keys are taken at once; the
     * verdicts do not depend on it.
     */
    Certifier(final CertifierConfig config, final boolean helped, final int batchMax) {
        Check.that(config.keysPerWriteSetMax() <= config.keysMax(), "one write set's keys, all keys", config.keysPerWriteSetMax(),
            config.keysMax());
        index = new KeyIndex(config);
        steps = new KeySteps(config, index, new LargeKeySet(index, helped, batchMax));
        verdicts = new VerdictWindow(config.window());
        reset(0);
    }

    /**
     * Forgets everything; the next seqno is {@code seqno + 1}. Nothing that had seen less than {@code seqno} will
     * commit.
     */
    public void reset(final long seqno) {
        Check.that(seqno >= 0, "reset to no seqno", seqno, 0);
        work.stage = Stage.DONE;
        index.reset(seqno);
        origins.clear();
        schemes.clear();
        verdicts.reset(seqno);
        position = seqno;
        lastUnsafe = seqno;
        committed = seqno;
    }

    /** Last seqno given. */
    public long position() {
        return position;
    }

    /**
     * Certifies a valid write set.
     *
     * @param originMsb session of the origin's provider (the member id that the server knows), upper half; the two
     * halves tell own write sets from others'.
     * @param writeSet its header; {@link WriteSetFlyweight#isValid} held.
     * @param keys its keys: {@link WriteSetFlyweight#keys} when they follow the header, else {@link
     * FragmentedWriteSet}.
     * @param verdict set to the outcome.
     */
    public void certify(final long seqno, final long originMsb, final long originLsb, final WriteSetFlyweight writeSet,
        final KeySource keys,
        final Verdict verdict) {
        start(seqno, originMsb, originLsb, writeSet, keys, false, verdict);
        finish();
    }

    /**
     * Begins what {@link #certify} does, or with {@code isKnownToCommit} what {@link #preload} does. Until {@link #step} has returned true,
     * the arguments must stay valid, {@link #verdicts} lacks the write set, and no other seqno may be given.
     */
    public void start(final long seqno, final long originMsb, final long originLsb, final WriteSetFlyweight writeSet, final KeySource keys,
        final boolean isKnownToCommit, final Verdict verdict) {
        begin(seqno, verdict);
        steps.begin(keys, writeSet.keyCount());
        verdict.notes = steps.probes().notes();
        work.stage = Stage.ADMISSION;
        work.writeSet = writeSet;
        work.verdict = verdict;
        work.originMsb = originMsb;
        work.originLsb = originLsb;
        work.isKnown = isKnownToCommit;
    }

    /** Works for a short time, and tells whether the verdict is there. A write set with few keys needs one step. */
    public boolean step() {
        if (work.stage == Stage.ADMISSION && steps.countTables()) {
            work.stage = admits() ? Stage.TEST : Stage.CLEAN_UP;
        }
        if (work.stage == Stage.TEST && steps.test(probe)) {
            work.stage = conflicts() ? Stage.CLEAN_UP : Stage.PUT;
        }
        if (work.stage == Stage.PUT && steps.put(work.reference)) {
            pass();
            work.stage = Stage.CLEAN_UP;
        }
        if (work.stage == Stage.CLEAN_UP && steps.cleanUp()) {
            conclude();
            work.stage = Stage.DONE;
        }
        return work.stage == Stage.DONE;
    }

    /** Takes all remaining steps. */
    public void finish() {
        while (work.stage != Stage.DONE) {
            step();
        }
    }

    /**
     * Enters a write set whose verdict is known, when the index is rebuilt. {@code verdict.dependsOn} counts what was
     * preloaded before.
     */
    public void preload(final long seqno, final long originMsb, final long originLsb, final WriteSetFlyweight writeSet,
        final KeySource keys,
        final boolean commits, final Verdict verdict) {
        if (commits) {
            start(seqno, originMsb, originLsb, writeSet, keys, true, verdict);
            finish();
        } else {
            begin(seqno, verdict);
            fail(seqno, Verdict.Reason.REFUSED, verdict);
            index.expire(writeSet.keyCount());
        }
    }

    /**
     * The write set at {@code seqno} does not commit, for {@link Verdict.Reason#MALFORMED} or {@link
     * Verdict.Reason#REFUSED}: on every member alike.
     */
    public void refuse(final long seqno, final Verdict.Reason reason, final Verdict verdict) {
        begin(seqno, verdict);
        fail(seqno, reason, verdict);
        statistics.certified++;
        statistics.conflicts++;
        index.expire(0);
    }

    /** The entry at {@code seqno} is no write set (a view). */
    public void skip(final long seqno) {
        Check.that(seqno == position + 1, "certified out of order: seqno, position", seqno, position);
        position = seqno;
        index.advance(seqno);
        verdicts.add(seqno, true);
        index.expire(0);
    }

    /**
     * Everything up to {@code seqno} is committed where the verdicts go to, so that nothing need depend on less. No
     * verdict depends on this; {@code dependsOn} and the average of {@link CertifierStatistics#dependencyDistance} do.
     */
    public void committed(final long seqno) {
        committed = Math.max(committed, Math.min(seqno, position));
    }

    /**
     * Whether write sets may be applied beside those that their origin had seen committed: {@code cert.optimistic_pa},
     * true by default. No verdict depends on this.
     */
    public void optimisticApply(final boolean newOptimisticApply) {
        optimisticApply = newOptimisticApply;
    }

    /** Lowest {@code lastSeen} that can still pass. */
    public long floor() {
        return index.floor();
    }

    /** Verdicts of the last {@code window} seqnos; a live view. */
    public VerdictWindow verdicts() {
        return verdicts;
    }

    /** Distinct keys in the index. {@code wsrep_cert_index_size}. */
    public long indexSize() {
        return index.size();
    }

    /** Counters, live. */
    public CertifierStatistics statistics() {
        return statistics;
    }

    /** Ends the helper thread. */
    @Override
    public void close() {
        steps.close();
    }

    private void begin(final long seqno, final Verdict verdict) {
        Check.that(work.stage == Stage.DONE, "certified before the last verdict: seqno, position", seqno, position);
        Check.that(seqno == position + 1 && seqno <= Reference.SEQNO_MAX, "certified out of order: seqno, position", seqno, position);
        position = seqno;
        index.advance(seqno);
        verdict.seqno = seqno;
        verdict.dependsOn = seqno - 1;
        verdict.conflictSeqno = Seqno.UNDEFINED;
        verdict.notes = 0;
    }

    /** Begins the test of the keys, unless the write set fails whatever they are. */
    private boolean admits() {
        final WriteSetFlyweight writeSet = work.writeSet;
        final int flags = writeSet.flags();
        final boolean exempt = work.isKnown || (flags & (WriteSetFlags.ISOLATION | WriteSetFlags.ROLLBACK)) != 0;
        if (!work.isKnown && (writeSet.lastSeen() >= position || writeSet.previousSeqno() >= position || steps.hasTooManyTables())) {
            work.verdict.reason = Verdict.Reason.MALFORMED;
            return false;
        }
        if (!exempt && writeSet.lastSeen() < index.floor()) {
            work.verdict.reason = Verdict.Reason.BEHIND_INDEX;
            return false;
        }
        final int origin = origins.of(work.originMsb, work.originLsb, position, index.floor());
        work.reference = Reference.pack(position, (flags & WriteSetFlags.ISOLATION) != 0 ? Reference.ISOLATED : origin);
        // A lastSeen of Long.MAX_VALUE conflicts with nothing.
        probe.begin((flags & WriteSetFlags.UNSHIELDED) == 0 ? origin : KeyProbe.NOBODY, exempt ? Long.MAX_VALUE : writeSet.lastSeen());
        steps.beginTest(probe);
        return true;
    }

    private boolean conflicts() {
        schemes.test(work.writeSet.flags(), index.floor(), probe);
        work.verdict.reason = Verdict.Reason.KEY_CONFLICT;
        if (probe.conflictSeqno < 0 && !work.isKnown) {
            work.verdict.reason = steps.probes().test(index, schemes, position, Reference.origin(work.reference), probe);
        }
        if (probe.conflictSeqno >= 0) {
            describeConflict(work.verdict);
        }
        return probe.conflictSeqno >= 0;
    }

    private void pass() {
        final Verdict verdict = work.verdict;
        final int flags = work.writeSet.flags();
        schemes.put(flags, work.reference);
        verdict.reason = Verdict.Reason.PASSED;
        verdict.needs = needs(position, flags, work.writeSet);
        verdict.dependsOn = Math.min(Math.max(verdict.needs, committed), position - 1);
        if ((flags & APPLIED_ALONE) != 0) {
            lastUnsafe = position;
        }
    }

    private void conclude() {
        verdicts.add(position, work.verdict.commits());
        if (work.isKnown || work.verdict.reason == Verdict.Reason.MALFORMED || work.verdict.reason == Verdict.Reason.OUTDATED) {
            return; // the latter two are a sidecar's padding and an attempt that is repeated, so no client has a conflict
        }
        statistics.certified++;
        if (work.verdict.commits()) {
            statistics.averaged++;
            statistics.distanceSum += position - work.verdict.dependsOn;
            statistics.intervalSum += position - 1 - work.writeSet.lastSeen();
        } else {
            statistics.conflicts++;
        }
    }

    private long needs(final long seqno, final int flags, final WriteSetFlyweight writeSet) {
        if ((flags & APPLIED_ALONE) != 0) {
            return seqno - 1;
        }
        long highest = Math.max(Math.max(probe.dependsOn, lastUnsafe), Math.max(writeSet.previousSeqno(), index.floor()));
        if (!optimisticApply || (flags & WriteSetFlags.IMPLICIT_DEPS) != 0) {
            highest = Math.max(highest, writeSet.lastSeen());
        }
        return Math.min(highest, seqno - 1);
    }

    private void fail(final long seqno, final Verdict.Reason reason, final Verdict verdict) {
        verdict.reason = reason;
        verdicts.add(seqno, false);
    }

    private void describeConflict(final Verdict verdict) {
        verdict.conflictSeqno = probe.conflictSeqno;
        verdict.conflictHash = probe.conflictHash;
        verdict.conflictTable = probe.conflictMeta >>> WriteSetLayout.KEY_TABLE_SHIFT;
        verdict.conflictType = KeyType.of(probe.conflictMeta & WriteSetLayout.KEY_TYPE_MASK);
        verdict.conflictFoundType = KeyType.of(probe.conflictFoundType);
    }
}
