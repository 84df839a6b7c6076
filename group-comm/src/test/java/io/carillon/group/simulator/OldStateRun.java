// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.simulator;

import io.carillon.group.MemberId;
import io.carillon.group.RingLog;
import io.carillon.group.message.Configuration;
import io.carillon.group.ring.OutagePolicy;
import io.carillon.group.ring.RingConfig;
import io.carillon.group.ring.RingCore;
import io.carillon.group.ring.RingEffects;
import io.carillon.group.ring.RingState;
import io.carillon.group.ring.ZstdLibrary;
import io.carillon.group.simulator.WriteLedger.History;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * One deterministic run in which states go back to earlier copies, are copied to a second machine or emptied, and a stranger appears
 * (docs/internals/simulator.md, "Old copies and strangers"). No acknowledged write may be gone without an operator's word or a report, and
 * no healthy majority may stop.
 */
public final class OldStateRun {
    /** Longer than a refused clone takes to end, as the default is. */
    static final long WAIT_NS = 7_000_000_000L;
    private static final long MS = 1_000_000L;
    /** Twenty times what a long run takes. */
    private static final int EVENTS_MAX = 2_000_000;
    private static final int OPERATOR_STEPS_MAX = 16;
    private static final int NOTES_SHOWN = Integer.getInteger("carillon.sim.trace", 120);

    private record Event(long atNs, long number, Runnable action) {
    }

    private final long seed;
    private final CoreFactory cores;
    private final Xoshiro256 random;
    private final PriorityQueue<Event> events =
        new PriorityQueue<>(Comparator.comparingLong(Event::atNs).thenComparingLong(Event::number));
    private final WriteLedger ledger = new WriteLedger();
    /** The members, then the machine for a clone, then the stranger. */
    private final List<Machine> machines = new ArrayList<>();
    private final List<Machine> members;
    private final Machine clone;
    private final Machine stranger;
    private final MachineLinks links;
    private final Set<OldStateMark> marks = EnumSet.noneOf(OldStateMark.class);
    private final List<String> notes = new ArrayList<>();
    /** Writes of which an old image has overwritten the last copy. */
    private final Set<History> overwritten = new HashSet<>();
    /** Members whose disks were touched since all were last together. */
    private final Set<Machine> damaged = new HashSet<>();
    private long now = MS;
    private long eventNumber;
    private long writes;

    private OldStateRun(final long seed, final CoreFactory cores) {
        ZstdLibrary.load();
        this.seed = seed;
        this.cores = cores;
        random = Xoshiro256.stream(seed, "machines");
        final int size = new int[] {2, 3, 3, 3, 4, 5}[random.below(6)];
        for (int number = 0; number < size + 2; number++) {
            machines.add(new Machine(this, number, number < size ? "n" + number : number == size ? "clone" : "stranger", newDisk()));
        }
        members = machines.subList(0, size);
        clone = machines.get(size);
        stranger = machines.getLast();
        links = new MachineLinks(this, machines, machines.size(), Xoshiro256.stream(seed, "links"));
        members.forEach(member -> machines.subList(0, size + 1).forEach(machine -> links.list(machine, member)));
    }

    /** Runs {@code seed} with rings from {@code cores}; the names of the rare paths that it took. Throws {@link SimulationFailure}. */
    public static Set<String> run(final long seed, final CoreFactory cores) {
        return run(seed, cores, OldStateRun::episodes);
    }

    /** The same for a group that is founded by count. */
    public static Set<String> runFounding(final long seed, final CoreFactory cores) {
        return run(seed, cores, run -> {
            run.tick(false);
            new FoundingFaults(run, run.clone, Xoshiro256.stream(seed, "founding")).run();
        });
    }

    private static Set<String> run(final long seed, final CoreFactory cores, final Consumer<OldStateRun> story) {
        final OldStateRun run = new OldStateRun(seed, cores);
        try {
            story.accept(run);
        } catch (final RuntimeException | AssertionError e) {
            throw new SimulationFailure(e.getMessage() + "\n  replay with -Dcarillon.old.seed=" + run.seed + "\n"
                + String.join("\n", run.notes.subList(Math.max(0, run.notes.size() - NOTES_SHOWN), run.notes.size())), e);
        }
        return Set.copyOf(run.marks.stream().map(Enum::name).toList());
    }

    private void episodes() {
        tick(random.chance(0.4));
        members.forEach(member -> member.start(member.number == 0));
        awaitReunion();
        final OldStateFaults faults = new OldStateFaults(this, Xoshiro256.stream(seed, "faults"));
        faults.takeImages();
        final int episodes = 1 + random.below(3);
        for (int episode = 0; episode < episodes; episode++) {
            final List<History> before = ledger.acknowledged().stream().filter(write -> !members.getFirst().disk.has(write)).toList();
            final int kind = random.below(4);
            notes.add("--- episode of kind " + kind);
            switch (kind) {
                case 0 -> faults.disturbHealthyGroup();
                case 1 -> faults.shortOutage();
                default -> faults.longOutage();
            }
            reunite();
            judge(before, kind == 1);
            clone.stop();
            clone.disk = newDisk();
        }
    }

    /** Every 100 ms a client writes, machines dial, and logs may be purged. */
    private void tick(final boolean purges) {
        machines.get(random.below(machines.size())).write(++writes);
        machines.forEach(Machine::reviewEmptiness);
        if (writes % 2 == 0) {
            links.dial();
        }
        if (purges && random.chance(0.05)) {
            members.get(random.below(members.size())).purge();
        }
        later(100 * MS, () -> tick(purges));
    }

    // ---- the operator

    /** All members run and can connect. An operator does what the messages say, as long as they are not one group. */
    private void reunite() {
        for (int step = 0; !until(3 * WAIT_NS, this::isReunited); step++) {
            require(step < OPERATOR_STEPS_MAX, "an operator gets the group back");
            require(!hasHealthyMajority(), "a healthy majority needs no operator");
            final List<Machine> outside = members.stream().filter(member -> !member.isPrimary()).toList();
            final List<Machine> candidates = outside.isEmpty() ? members : outside;
            final Machine chosen = candidates.get(random.below(candidates.size()));
            if (outside.size() == members.size() || chosen.disk.dataGroup != null && !chosen.isPrimary() && random.chance(0.5)) {
                force(chosen);
            } else {
                note(chosen, "loses its position by an operator's word");
                ledger.word(eventNumber);
                chosen.stop();
                chosen.disk.dataGroup = null;
                chosen.start(false);
            }
        }
        damaged.clear();
    }

    /** Tells whether untouched members are a majority of all, and of the voters by each of their logs, and yet none is primary. */
    private boolean hasHealthyMajority() {
        final List<Machine> healthy = members.stream().filter(member -> !damaged.contains(member)).toList();
        final List<MemberId> ids = healthy.stream().map(Machine::self).toList();
        return 2 * healthy.size() > members.size() && members.stream().noneMatch(Machine::isPrimary)
            && healthy.stream().map(member -> member.core.latestConfiguration())
                .allMatch(latest -> latest != null && latest.electorate().hasMajority(ids));
    }

    /** Not at an empty node while others have logs: that would begin a second cluster. */
    void force(final Machine machine) {
        if (machine.disk.end() == null && members.stream().anyMatch(member -> member.disk.end() != null)) {
            return;
        }
        note(machine, "is told to bootstrap");
        met(OldStateMark.FORCED);
        ledger.word(eventNumber);
        machine.call(ring -> ring.bootstrap(now));
    }

    void awaitReunion() {
        require(until(3 * WAIT_NS, this::isReunited), "members without a fault become one group");
    }

    private boolean isReunited() {
        final Configuration first = members.getFirst().isPrimary() ? members.getFirst().core.stableConfiguration() : null;
        return first != null && members.stream().allMatch(member -> member.isPrimary() && first.weightOf(member.self()) > 0
            && member.core.epoch() == first.epoch() && member.disk.data == members.getFirst().disk.data);
    }

    // ---- the judge

    /** {@code lostBefore} were judged in earlier episodes. After a {@code shortOutage} a report alone does not excuse a loss. */
    private void judge(final List<History> lostBefore, final boolean shortOutage) {
        for (final History write : ledger.acknowledged()) {
            if (members.getFirst().disk.has(write) || lostBefore.contains(write) || ledger.hasWordSince(write)) {
                continue;
            }
            met(OldStateMark.WRITES_LOST);
            // Nobody can know of a write whose last copy an old image has overwritten.
            final boolean isUnknowable = overwritten.contains(write) && !ledger.isSaved(write);
            require(isUnknowable || ledger.isReportedSince(write), "an acknowledged write is gone without a report: seqno " + write.seqno);
            require(isUnknowable || !shortOutage, "an acknowledged write is gone although all members came in time: seqno " + write.seqno);
        }
    }

    /** The ring has cut or replaced these entries of a log. */
    private void dropped(final List<History> entries) {
        for (final History entry : entries) {
            if (ledger.acknowledged().contains(entry) && !ledger.isSaved(entry)) {
                require(machines.stream().anyMatch(machine -> History.has(machine.disk.end(), entry)
                    || machine.disk.dataGroup != null && History.has(machine.disk.data, entry) && machine.disk.end() == null),
                    "the last copy of an acknowledged write is discarded: seqno " + entry.seqno);
            }
        }
    }

    /** {@code healthy} stay primary during {@code fault}, and commit after it. */
    void requireUndisturbed(final List<Machine> healthy, final Runnable fault) {
        final long notPrimary = healthy.stream().mapToLong(machine -> machine.timesNotPrimary).sum();
        fault.run();
        final long acknowledged = healthy.stream().mapToLong(machine -> machine.writesAcknowledged).sum();
        require(until(WAIT_NS, () -> healthy.stream().mapToLong(machine -> machine.writesAcknowledged).sum() > acknowledged)
            && healthy.stream().mapToLong(machine -> machine.timesNotPrimary).sum() == notPrimary, "no healthy majority stops");
        require(!stranger.isRunning() || stranger.isPrimary() && stranger.timesNotPrimary == 0
            && stranger.core.stableConfiguration().members().size() == 1, "a stranger keeps its own group");
    }

    static void require(final boolean holds, final String rule) {
        if (!holds) {
            throw new GroupHistory.Violated(rule);
        }
    }

    // ---- for the faults

    List<Machine> members() {
        return members;
    }

    MachineDisk newDisk() {
        return new MachineDisk(ledger, this::dropped);
    }

    /** Stops {@code machine}, and gives it another disk: an old image, or an empty one. */
    void replaceDisk(final Machine machine, final MachineDisk disk, final boolean isImage) {
        machine.stop();
        final MachineDisk before = machine.disk;
        machine.disk = disk;
        damaged.add(machine);
        for (final History write : ledger.acknowledged()) {
            final boolean isOfImage = isImage || damaged.stream().anyMatch(other -> other != machine && other.disk.endIndex() > 0);
            if (isOfImage && before.has(write) && machines.stream().noneMatch(other -> other.disk.has(write))) {
                overwritten.add(write);
            }
        }
    }

    void losePower(final Machine machine, final int lost) {
        note(machine, "has lost its power");
        damaged.add(machine);
        machine.disk.losePower(lost);
    }

    /** The server had not flushed its last commits. The log still has them. */
    void loseRedo(final Machine machine, final int lost) {
        final MachineDisk disk = machine.disk;
        for (int nth = 0; nth < lost && disk.data != null && disk.data.seqno > Math.max(disk.baseSeqno(), 1)
            && History.has(disk.end(), disk.data); nth++) {
            disk.data = disk.data.parent;
        }
    }

    void startClone(final MachineDisk disk) {
        clone.disk = disk;
        clone.start(false);
    }

    /** A cluster of one node and the same name calls the members, or with {@code isListed} has got one of their addresses. */
    void meetStranger(final boolean isListed) {
        if (!stranger.isRunning()) {
            stranger.start(true);
            pass(100 * MS);
        }
        members.forEach(member -> links.list(isListed ? member : stranger, isListed ? stranger : member));
    }

    // ---- for the machines

    RingCore newCore(final RingConfig config, final RingState state, final RingLog log, final RingEffects effects) {
        final RingCore core = cores.create(config, state, log, effects);
        core.process(random.nextLong() | 1, true);
        core.outagePolicy(new OutagePolicy(WAIT_NS, false));
        return core;
    }

    void acknowledged(final Machine machine, final History write) {
        if (machine != stranger) {
            ledger.acknowledged(write, eventNumber);
        }
    }

    void reported(final Machine machine, final OldStateMark mark, final long seqno) {
        note(machine, "reports " + mark + " after seqno " + seqno);
        met(mark);
        ledger.reported(eventNumber);
    }

    void met(final OldStateMark mark) {
        marks.add(mark);
    }

    void note(final Machine machine, final String what) {
        notes.add("  " + now / MS + " ms " + machine.name + " " + what);
    }

    MemberId newId() {
        return new MemberId(random.nextLong(), random.nextLong());
    }

    long diskDelayNs() {
        return random.spread(MS / 10, 10 * MS);
    }

    WriteLedger ledger() {
        return ledger;
    }

    MachineLinks links() {
        return links;
    }

    // ---- time

    long now() {
        return now;
    }

    void later(final long delayNs, final Runnable action) {
        events.add(new Event(now + delayNs, ++eventNumber, action));
    }

    void pass(final long forNs) {
        until(forNs, () -> false);
    }

    boolean until(final long forNs, final BooleanSupplier condition) {
        final long endNs = now + forNs;
        while (events.element().atNs() <= endNs) {
            final Event event = events.remove();
            now = event.atNs();
            require(eventNumber < EVENTS_MAX, "the members come to rest");
            event.action().run();
            if (condition.getAsBoolean()) {
                return true;
            }
        }
        now = endNs;
        return false;
    }
}
