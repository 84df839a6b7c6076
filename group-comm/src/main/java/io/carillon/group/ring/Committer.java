// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import io.carillon.group.MemberId;
import io.carillon.group.RingMember;
import io.carillon.group.message.Configuration;
import io.carillon.group.message.ControlMessage;
import io.carillon.group.message.GatherReason;
import io.carillon.group.message.Obstacle;
import io.carillon.group.message.Overrides;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** COMMIT: the promise, the STATEs, the decision (docs/internals/ring.md, section 4). */
final class Committer {
    private static final long PROMISE_AHEAD_MAX = 1L << 32;
    /** How long a member that once went on without the others looks for them when it starts, before it does so again. */
    private static final long LOOK_AROUND_NS = 2_000_000_000L;

    private final RingMachine machine;
    private final TreeMap<MemberId, ControlMessage.State> states = new TreeMap<>();
    private List<MemberId> members = List.of();
    private MemberId representative = MemberId.NONE;
    private long promiseTicket;
    private boolean persisted = true;
    /** The ring of this promise was installed here, once: what is acknowledged in it since must not be cut by a repetition. */
    private boolean installed = true;
    private boolean founding;
    /** The epoch is one of those that no other side uses (docs/internals/ring.md, section 4). */
    private boolean apart;
    private long deadlineNs;
    private long repeatAtNs;
    /** When it has looked; 0: it has not begun to. */
    private long lookUntilNs;
    /** It would go on alone, and stands without a ring only to look for the others first. */
    private boolean looks;

    Committer(final RingMachine machine) {
        this.machine = machine;
    }

    boolean concerns(final MemberId id) {
        return members.contains(id);
    }

    private boolean isRepresentative() {
        return representative.equals(machine.self);
    }

    /** This member is the lowest of those who agreed, as their JOINs say. */
    void begin(final List<MemberId> agreed, final Map<MemberId, ControlMessage.Join> joins) {
        long highest = machine.promisedEpoch;
        Overrides word = machine.word();
        for (final MemberId id : agreed) {
            if (!id.equals(machine.self)) {
                highest = Math.max(highest, joins.get(id).promisedEpoch());
                word = word.or(joins.get(id).overrides());
            }
        }
        begin(agreed, epochAfter(highest, word), !word.equals(Overrides.NONE));
    }

    private void begin(final List<MemberId> agreed, final long epoch, final boolean overridden) {
        apart = overridden;
        promise(epoch, machine.self, agreed);
        sendCommit();
    }

    private long epochAfter(final long highestPromise, final Overrides word) {
        return word.equals(Overrides.NONE) ? highestPromise + 1
            : word.bootstrap() ? Founding.epochAfter(highestPromise, machine) : Founding.epochOfStandingWord(highestPromise, machine);
    }

    /** Nobody else is there: with a majority of its own a member goes on, else it waits without a ring. */
    void beginAlone() {
        final Overrides word = machine.word();
        final long epoch = epochAfter(machine.promisedEpoch, word);
        final ControlMessage.Install install =
            RingDecision.decide(epoch, List.of(state(epoch, List.of(machine.self))), machine.gatherer.reason().text(), machine.rules);
        final Obstacle contradiction = machine.outage.obstacleAlone();
        looks = install.primary() && looksAround();
        if (install.primary() && !looks && contradiction == null) {
            apart = !word.equals(Overrides.NONE);
            promise(epoch, machine.self, List.of(machine.self));
        } else {
            machine.installer.standAlone(install, contradiction == null ? install.obstacle() : contradiction);
        }
    }

    /**
     * Whoever went on without a majority is one of its own since. When it starts again the others may well be there, and go on: it would
     * tell its server that it is in the group, a moment before it finds that its history is none.
     */
    private boolean looksAround() {
        if (machine.wasPrimary || !machine.tail.wentOnAlone()) {
            return false;
        }
        lookUntilNs = lookUntilNs == 0 ? machine.nowNs + LOOK_AROUND_NS : lookUntilNs;
        return machine.nowNs < lookUntilNs;
    }

    /** Founds a group, or by an operator's word goes on alone with the own log. */
    void found() {
        founding = true;
        // Where a history is continued, others may have logs of it: whatever this member has forgotten, theirs are older.
        final boolean fresh = machine.tail.configurations().latest() == null && machine.history == null;
        final long epoch = fresh ? machine.promisedEpoch + 1 : Founding.epochAfter(machine.promisedEpoch, machine);
        promise(epoch, machine.self, List.of(machine.self));
    }

    private void promise(final long epoch, final MemberId by, final List<MemberId> agreed) {
        machine.enter(Phase.COMMIT);
        machine.promisedEpoch = epoch;
        representative = by;
        members = agreed;
        states.clear();
        persisted = false;
        installed = false;
        // Only the representative knows whose STATE is missing, so it must give up first. Otherwise the others would blame it.
        deadlineNs = machine.nowNs + machine.config.installNs() + (isRepresentative() ? 0 : machine.config.quickSuspectNs());
        repeatAtNs = machine.nowNs + 2 * machine.config.joinNs();
        machine.trace(TraceEvent.COMMIT, epoch, agreed.size(), isRepresentative() ? 1 : 0);
        machine.catchUp.onPromise();
        promiseTicket = machine.persist();
        if (!machine.rules.awaitsDisk()) {
            onPersisted(promiseTicket);
        }
    }

    void onCommit(final Peer peer, final ControlMessage.Commit commit) {
        if (machine.phase() == Phase.COMMIT && commit.epoch() == machine.promisedEpoch && representative.equals(peer.id)) {
            if (persisted) {
                machine.transmitter.sendControl(peer, state(commit.epoch(), members));
            }
            return;
        }
        final boolean open = machine.phase() == Phase.GATHER || machine.phase() == Phase.COMMIT;
        if (open && commit.epoch() > machine.promisedEpoch && isPlausible(commit.epoch()) && commit.members().contains(machine.self)
            && commit.members().contains(peer.id)) {
            promise(commit.epoch(), peer.id, commit.members());
        }
    }

    void onPersisted(final long ticket) {
        if (persisted || ticket < promiseTicket || machine.phase() != Phase.COMMIT) {
            return;
        }
        persisted = true;
        machine.trace(TraceEvent.PROMISED, machine.promisedEpoch, ticket, 0);
        if (founding) {
            founding = false;
            install(Founding.install(machine));
        } else if (isRepresentative()) {
            states.put(machine.self, state(machine.promisedEpoch, members));
            decide();
        } else {
            final Peer peer = machine.peers.of(representative);
            if (peer != null) {
                machine.transmitter.sendControl(peer, state(machine.promisedEpoch, members));
            }
        }
    }

    /** Nobody is so many epochs ahead: a damaged packet must not use up the numbers. */
    boolean isPlausible(final long epoch) {
        return epoch >= 0 && epoch - machine.promisedEpoch < PROMISE_AHEAD_MAX;
    }

    private ControlMessage.State state(final long epoch, final List<MemberId> among) {
        final LogTail tail = machine.tail;
        final RingMember member = new RingMember(machine.self, machine.config.name(), machine.config.weight(), machine.info,
            machine.config.speaks());
        return new ControlMessage.State(epoch, member, tail.end(), tail.log().endSeqno(), tail.stable(),
            tail.table(), tail.isFirstProvenStable(), tail.proven(), machine.word(), machine.config.rotation().rotates(),
            machine.history == null ? Configuration.NO_GROUP : machine.history, machine.appliedSeqno,
            machine.countedIn, machine.keepsSince, tail.proves() ? null : machine.awaited,
            machine.outage.state(machine.founding.state(among)));
    }

    void onState(final Peer peer, final ControlMessage.State state) {
        if (machine.phase() == Phase.COMMIT && isRepresentative() && state.epoch() == machine.promisedEpoch
            && state.member().id().equals(peer.id) && members.contains(peer.id)) {
            states.put(peer.id, state);
            decide();
        }
    }

    private void decide() {
        if (states.size() < members.size()) {
            return;
        }
        final ControlMessage.Install decided = RingDecision.decide(machine.promisedEpoch, new ArrayList<>(states.values()),
            machine.gatherer.reason().text(), machine.rules);
        final boolean isFirst = decided.primary() && states.values().stream().allMatch(state -> state.latest() == null);
        final ControlMessage.Install install = isFirst ? Founding.named(decided, machine) : decided;
        if (install.primary() && install.view().foundedEpoch() == machine.promisedEpoch && !apart) {
            // No majority vouches that nobody else has used this epoch.
            begin(members, Founding.epochAfter(machine.promisedEpoch, machine), true);
            return;
        }
        for (final MemberId id : members) {
            final Peer peer = machine.peers.of(id);
            if (peer != null) {
                machine.transmitter.sendControl(peer, install);
            }
        }
        install(install);
    }

    private void install(final ControlMessage.Install install) {
        installed = true;
        if (isForbidden(install)) {
            machine.gatherer.enter(GatherReason.STRANDED);
        } else {
            machine.installer.install(install);
        }
    }

    /** A link that was made while neither side had a group can lead into any group. */
    private boolean isForbidden(final ControlMessage.Install install) {
        final Configuration latest = machine.tail.configurations().latest();
        final UUID group = install.view().group();
        return install.primary() && !install.winner().equals(machine.self) && (latest == null || !latest.group().equals(group))
            && !machine.effects.mayJoin(group);
    }

    private void sendCommit() {
        final ControlMessage.Commit commit = new ControlMessage.Commit(machine.promisedEpoch, members);
        for (final MemberId id : members) {
            final Peer peer = machine.peers.of(id);
            if (peer != null && !states.containsKey(id)) {
                machine.transmitter.sendControl(peer, commit);
            }
        }
    }

    void onInstall(final Peer peer, final ControlMessage.Install install) {
        if (machine.takesPart() && machine.ring.epoch == install.epoch()) {
            machine.transmitter.sendAck(peer);
        } else if (isAwaited(peer, install) && machine.installer.isWellFormed(install)) {
            install(install);
        } else if (installed && install.epoch() == machine.promisedEpoch && machine.phase() == Phase.NOT_PRIMARY && machine.ring == null) {
            // It was in this ring and gave it up, and nothing that it said there has arrived: the others still wait for it.
            machine.gatherer.enter(GatherReason.STRANDED);
        }
    }

    /** Who gave up waiting, alone, is still counted in by the others: its log is as it was stated. */
    private boolean isAwaited(final Peer peer, final ControlMessage.Install install) {
        final boolean waits = machine.phase() == Phase.COMMIT || machine.phase() == Phase.NOT_PRIMARY && machine.ring == null;
        return waits && persisted && !installed && install.epoch() == machine.promisedEpoch && representative.equals(peer.id);
    }

    /** A member of the coming ring cannot be reached any more. */
    void onPeerDown(final MemberId id) {
        if (machine.phase() == Phase.COMMIT && (representative.equals(id) || isRepresentative() && members.contains(id))) {
            machine.gatherer.enter(GatherReason.CONNECTION_CLOSED);
        }
    }

    void onTimer() {
        if (isLookingUntil(machine.nowNs)) {
            machine.gatherer.enter(GatherReason.STARTED);
        }
        if (machine.phase() != Phase.COMMIT) {
            return;
        }
        if (machine.nowNs >= deadlineNs && persisted) {
            final List<MemberId> silent = new ArrayList<>();
            if (isRepresentative()) {
                silent.addAll(members);
                silent.removeAll(states.keySet());
            } else {
                silent.add(representative);
            }
            machine.gatherer.enter(GatherReason.COMMIT_TIMEOUT, silent);
        } else if (machine.nowNs >= repeatAtNs) {
            repeatAtNs = machine.nowNs + 2 * machine.config.joinNs();
            if (isRepresentative()) {
                sendCommit();
            }
        }
    }

    /** Tells whether the look around ends by then, with nobody there. */
    private boolean isLookingUntil(final long byNs) {
        return looks && lookUntilNs <= byNs && machine.phase() == Phase.NOT_PRIMARY && machine.ring == null;
    }

    void postpone(final long byNs) {
        deadlineNs += byNs;
    }

    long deadlineNs() {
        if (machine.phase() != Phase.COMMIT) {
            return isLookingUntil(Long.MAX_VALUE) ? lookUntilNs : Long.MAX_VALUE;
        }
        return isRepresentative() ? persisted ? Math.min(deadlineNs, repeatAtNs) : repeatAtNs
            : persisted ? deadlineNs : Long.MAX_VALUE;
    }
}
