// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.simulator;

import io.carillon.group.EntryKind;
import io.carillon.group.LossListener;
import io.carillon.group.MemberId;
import io.carillon.group.MemoryLog;
import io.carillon.group.RingView;
import io.carillon.group.message.Configuration;
import io.carillon.group.message.Emptiness;
import io.carillon.group.message.Obstacle;
import io.carillon.group.node.GroupGate;
import io.carillon.group.ring.RingConfig;
import io.carillon.group.ring.RingCore;
import io.carillon.group.ring.RingEffects;
import io.carillon.group.ring.RingState;
import io.carillon.group.ring.TraceEvent;
import io.carillon.group.ring.TrafficClass;
import io.carillon.group.simulator.WriteLedger.History;
import io.carillon.group.transport.CloneDetector;
import io.carillon.wsrep.DataContents;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One machine of an {@link OldStateRun}: its disk, and while it runs the production ring and gate with a model of a server. The server
 * applies what is stable, takes a snapshot where the log does not continue its data, and acknowledges its own writes.
 */
final class Machine implements RingEffects, LossListener {
    /** Small, so that purged logs and snapshots are common. */
    private static final int WINDOW = 16;

    final int number;
    String name;
    MachineDisk disk;
    /** Null while the machine is down. */
    RingCore core;
    GroupGate gate;
    CloneDetector clones;
    /** Counts its processes. */
    long life;
    long writesAcknowledged;
    long timesNotPrimary;
    /** {@code carillon.expect}. */
    int expected;

    private final OldStateRun run;
    private final Set<Long> ownWrites = new HashSet<>();
    private MemberId self;
    private boolean founds;
    private boolean hasEntered;
    private boolean hasLeft;
    private long stable;
    private long promotedIn;
    private long armedNs;
    private long persistedNs;

    Machine(final OldStateRun run, final int number, final String name, final MachineDisk disk) {
        this.run = run;
        this.number = number;
        this.name = name;
        this.disk = disk;
    }

    boolean isRunning() {
        return core != null;
    }

    boolean isPrimary() {
        return isRunning() && core.stableConfiguration() != null;
    }

    MemberId self() {
        return self;
    }

    void start(final boolean found) {
        life++;
        founds = found;
        hasEntered = false;
        hasLeft = false;
        promotedIn = 0;
        stable = 0;
        armedNs = Long.MAX_VALUE;
        ownWrites.clear();
        final RingState state = disk.open(run.newId());
        self = state.self();
        run.note(this, "starts as " + self + " with log " + disk.baseSeqno() + ".." + disk.endSeqno() + ", data " + position());
        final RingConfig c = RingConfig.defaults(name);
        core = run.newCore(new RingConfig(name, 1, c.keepaliveNs(), 3 * c.memberKeepaliveNs(), c.suspectNs(), 2 * c.quickSuspectNs(),
            c.joinNs(), c.installNs(), c.pauseNs(), c.entryLengthMax(), c.offeredBytesMax(), c.heldBytesMax(), c.pullBytes(),
            c.tokenPassAfter(), WINDOW, false), state, disk, this);
        gate = new GroupGate(self, name, true, run.now(),
            () -> new GroupGate.Situation(core.latestConfiguration(), disk.dataGroup, founds || isPrimary(), core::isMajority),
            (nowNs, stranger, group, areBothInUse) -> run.met(OldStateMark.STRANGER_REFUSED));
        clones = new CloneDetector();
        call(ring -> {
            ring.history(disk.dataGroup);
            ring.start(run.now(), found, position() < 0 ? -1 : position() + 1,
                ByteBuffer.allocate(Long.BYTES).putLong(run.newId().lsb()).array());
        });
    }

    private long position() {
        return disk.dataGroup == null ? -1 : disk.data.seqno;
    }

    /** The process is gone at once; its disk stays. */
    void stop() {
        if (isRunning()) {
            run.note(this, "stops");
            core = null;
            life++;
            run.links().stopped(this);
        }
    }

    /** As {@code EmptyNode} does. */
    void reviewEmptiness() {
        if (isRunning() && expected > 0 && disk.dataGroup == null) {
            final boolean isSure = !gate.knowsGroup(run.now()) && run.links().hasAllListed(this);
            call(ring -> ring.emptiness(run.now(), isSure ? new Emptiness(expected, DataContents.SYSTEM_TABLES) : null));
        }
    }

    /** Leaves in order, and stops. */
    void leave() {
        call(ring -> ring.leave(run.now()));
    }

    void write(final long write) {
        if (isPrimary() && hasEntered) {
            ownWrites.add(write);
            call(ring -> ring.offer(run.now(), EntryKind.WRITE_SET,
                new UnsafeBuffer(ByteBuffer.allocate(Long.BYTES).putLong(write).array()), 0, Long.BYTES));
        }
    }

    /** Purges what the server has applied, up to the window and the latest configuration. */
    void purge() {
        final Configuration latest = isRunning() ? core.stableConfiguration() : null;
        if (latest != null && hasEntered && position() > WINDOW) {
            disk.purge(Math.min(latest.index() - 1, disk.indexOfSeqno(position() - WINDOW)));
        }
    }

    /** Calls the ring, if the process runs, and ends the pass. */
    void call(final Consumer<RingCore> action) {
        if (!isRunning()) {
            return;
        }
        action.accept(core);
        for (int round = 0; round < 2; round++) {
            core.onLogged(run.now(), disk.endIndex());
            core.flush(run.now());
        }
        serve();
        if (hasLeft) {
            stop();
        } else if (core.nextDeadlineNs() < armedNs) {
            armedNs = Math.max(core.nextDeadlineNs(), run.now() + 1);
            final long due = armedNs;
            later(due - run.now(), () -> onTimer(due));
        }
    }

    private void onTimer(final long due) {
        if (armedNs == due) {
            armedNs = Long.MAX_VALUE;
            call(ring -> ring.onTimer(run.now()));
        }
    }

    private void later(final long delayNs, final Runnable action) {
        final long then = life;
        run.later(delayNs, () -> {
            if (life == then) {
                action.run();
            }
        });
    }

    private void serve() {
        final Configuration view = core.stableConfiguration();
        if (view != null && !hasEntered) {
            enter(view);
        }
        if (!hasEntered) {
            return;
        }
        for (final MemoryLog.Held held : disk.entriesAfter(position())) {
            if (held.index() <= stable && held.kind().counts()) {
                apply(run.ledger().of(held));
            }
        }
        if (view != null && view.weightOf(self) == 0 && promotedIn != view.epoch()) {
            promotedIn = view.epoch();
            core.promote(run.now());
        }
    }

    /** As {@code StateTransfer.entered}: the data goes on from the log if it is of the group, and the log has what follows it. */
    private void enter(final Configuration view) {
        hasEntered = true;
        founds = false;
        gate.onPrimary();
        final MemoryLog.Held first = disk.entries().stream().filter(held -> held.epoch() == view.epoch()).findFirst().orElseThrow();
        if (!view.group().equals(disk.dataGroup) || position() >= first.seqno() || position() < disk.baseSeqno()) {
            run.note(this, "takes a snapshot at " + first.seqno());
            disk.dataGroup = view.group();
            disk.data = run.ledger().of(first);
        }
        run.note(this, "enters epoch " + view.epoch() + " at " + first.seqno() + ": " + view.reason());
    }

    private void apply(final History entry) {
        if (entry.parent != disk.data && entry.seqno == position() + 1) {
            throw new GroupHistory.Violated("histories are mixed in the data of " + name + ", at seqno " + entry.seqno);
        }
        disk.data = entry;
        if (ownWrites.remove(entry.write)) {
            writesAcknowledged++;
            run.acknowledged(this, entry);
        }
    }

    // ---- RingEffects

    @Override
    public void send(final int peer, final DirectBuffer packet, final int offset, final int length, final TrafficClass trafficClass) {
        final byte[] copy = new byte[length];
        packet.getBytes(offset, copy);
        run.links().send(this, peer, copy);
    }

    @Override
    public void persist(final long ticket, final RingState state) {
        persistedNs = Math.max(persistedNs, run.now()) + run.diskDelayNs();
        later(persistedNs - run.now(), () -> {
            disk.state = state;
            call(ring -> ring.onPersisted(run.now(), ticket));
        });
    }

    @Override
    public void ordered(final long index) {
        // The end of the pass logs it.
    }

    @Override
    public void stable(final long index) {
        stable = index;
    }

    @Override
    public void notPrimary(final RingView view) {
        timesNotPrimary++;
        run.note(this, "is not primary, with " + view.members().size());
    }

    @Override
    public void rejected(final long originSeq, final long reason) {
        // The write is never acknowledged.
    }

    @Override
    public void barrier(final long barrier, final long index) {
        // Nobody reads.
    }

    @Override
    public void left() {
        hasLeft = true;
    }

    @Override
    public void historyDiffers(final String what) {
        run.note(this, "gives its history up: " + what);
        disk.dataGroup = null;
        hasEntered = false;
        stable = 0;
        ownWrites.clear();
    }

    @Override
    public void apart(final MemberId peer, final UUID group) {
        throw new GroupHistory.Violated(name + " is linked with another group");
    }

    @Override
    public void obstructed(final Obstacle obstacle) {
        run.note(this, obstacle.toString());
        run.met(OldStateMark.valueOf(obstacle.kind().name()));
    }

    @Override
    public void trace(final TraceEvent event, final long a, final long b, final long c) {
        if (event == TraceEvent.INSTALL) {
            run.note(this, "installs epoch " + a + (b == 1 ? ", primary" : ", not primary"));
        }
    }

    @Override
    public LossListener losses() {
        return this;
    }

    // ---- LossListener

    @Override
    public void abandoning(final long afterSeqno, final long stableSeqno, final String why) {
        for (final History entry : disk.after(afterSeqno)) {
            if (entry.write != 0) {
                run.ledger().saved(entry);
            }
        }
        if (disk.after(afterSeqno).stream().anyMatch(entry -> entry.write != 0)) {
            run.reported(this, afterSeqno < stableSeqno ? OldStateMark.STABLE_SAVED : OldStateMark.TAIL_SAVED, afterSeqno);
        }
    }

    @Override
    public void mayHaveLost(final long seqno, final String reason) {
        run.reported(this, OldStateMark.LOSSY_FOUNDING, seqno);
    }

    @Override
    public void serverAhead(final long loggedSeqno, final long appliedSeqno) {
        run.reported(this, OldStateMark.SERVER_AHEAD, loggedSeqno);
    }

    @Override
    public void diverged(final String peer, final long forkSeqno) {
        run.reported(this, OldStateMark.DIVERGENCE_SEEN, forkSeqno);
    }
}
