// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.simulator;

import io.carillon.group.MemberId;
import io.carillon.group.node.GroupGate;
import io.carillon.group.transport.LinkGate;
import io.carillon.group.transport.LinkRefusal;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** The connections between the machines of an {@link OldStateRun}. The production gate and detector of clones judge each handshake. */
final class MachineLinks {
    private static final long MS = 1_000_000L;

    private final OldStateRun run;
    private final List<Machine> machines;
    private final Xoshiro256 random;
    /** By both numbers: the number of the present connection, 0 for none. */
    private final long[][] connection;
    private final long[][] arrivesNs;
    private final boolean[][] lists;
    /** Machines on different sides cannot connect. */
    private final int[] side;
    /** What is sent to these arrives late. */
    private final long[] lagNs;
    private long connections;

    MachineLinks(final OldStateRun run, final List<Machine> machines, final int size, final Xoshiro256 random) {
        this.run = run;
        this.machines = machines;
        this.random = random;
        connection = new long[size][size];
        arrivesNs = new long[size][size];
        lists = new boolean[size][size];
        side = new int[size];
        lagNs = new long[size];
    }

    /** The addresses of {@code machine} include that of {@code other}. */
    void list(final Machine machine, final Machine other) {
        lists[machine.number][other.number] = true;
    }

    /** Tells whether every address of {@code machine} has a link. */
    boolean hasAllListed(final Machine machine) {
        return machines.stream()
            .allMatch(other -> other == machine || !lists[machine.number][other.number] || connection[machine.number][other.number] != 0);
    }

    void lag(final Machine machine, final long delayNs) {
        lagNs[machine.number] = delayNs;
    }

    /** Puts {@code machine} on that side of a partition; 0 is everybody's at first. */
    void move(final Machine machine, final int to) {
        side[machine.number] = to;
        machines.stream().filter(other -> side[other.number] != to).forEach(other -> close(machine, other));
    }

    /** Each pair without a connection may try a handshake. */
    void dial() {
        for (final Machine a : machines) {
            for (final Machine b : machines) {
                if (a != b && a.isRunning() && b.isRunning() && lists[a.number][b.number] && connection[a.number][b.number] == 0
                    && side[a.number] == side[b.number] && !a.self().equals(b.self()) && random.chance(0.7)) {
                    handshake(a, b);
                }
            }
        }
        machines.stream().filter(Machine::isRunning).forEach(this::review);
    }

    private void handshake(final Machine a, final Machine b) {
        final LinkGate.Caller callerA = caller(a, b);
        final LinkGate.Caller callerB = caller(b, a);
        if (admits(b, a, callerA, callerB) && admits(a, b, callerB, callerA)) {
            connection[a.number][b.number] = ++connections;
            connection[b.number][a.number] = connections;
            linked(a, b);
            linked(b, a);
        }
    }

    private LinkGate.Caller caller(final Machine from, final Machine to) {
        return new LinkGate.Caller(from.self(), from.name, from.gate.claim(run.now(), lists[from.number][to.number]),
            lists[to.number][from.number]);
    }

    private boolean admits(final Machine host, final Machine guest, final LinkGate.Caller asGuest, final LinkGate.Caller asHost) {
        for (final Machine twin : machines) {
            if (connection[host.number][twin.number] != 0 && twin.self().equals(guest.self())) {
                // A connection that is up answers its pings.
                if (host.clones.judge(run.now(), guest.self(), guest.life << 8 | guest.number, run.now() - MS) == LinkRefusal.CLONE) {
                    run.met(OldStateMark.CLONE_REFUSED);
                    guest.gate.onRefusedAsClone(run.now(), asHost, twin.name);
                }
                return false;
            }
        }
        return host.gate.judge(run.now(), asGuest, false) == null;
    }

    private void linked(final Machine machine, final Machine peer) {
        machine.gate.onLinked(peer.self());
        machine.call(ring -> ring.onPeerUp(run.now(), peer.number, peer.self()));
    }

    /** As {@code GroupNode} acts on its gate. */
    private void review(final Machine machine) {
        for (final MemberId outdated : machine.gate.outdatedLinks()) {
            machines.stream().filter(other -> outdated.equals(other.self())).forEach(other -> close(machine, other));
        }
        final GroupGate.Outcome outcome = machine.gate.outcome();
        if (outcome != GroupGate.Outcome.STAY) {
            run.note(machine, "acts on " + outcome);
            machine.stop();
        }
        if (outcome == GroupGate.Outcome.NEW_ID) {
            machine.disk.state = machine.disk.state.inheritedBy(run.newId());
            machine.start(false);
        }
    }

    void stopped(final Machine machine) {
        machines.forEach(other -> close(machine, other));
    }

    private void close(final Machine a, final Machine b) {
        if (connection[a.number][b.number] != 0) {
            connection[a.number][b.number] = 0;
            connection[b.number][a.number] = 0;
            unlinked(a, b);
            unlinked(b, a);
        }
    }

    private void unlinked(final Machine machine, final Machine peer) {
        machine.gate.onUnlinked(peer.self());
        machine.call(ring -> ring.onPeerDown(run.now(), peer.number));
    }

    /** Packets of a connection arrive in order, as long as it lasts. */
    void send(final Machine from, final int to, final byte[] packet) {
        final long sentOn = connection[from.number][to];
        arrivesNs[from.number][to] = Math.max(arrivesNs[from.number][to], run.now() + random.spread(MS / 10, 5 * MS) + lagNs[to]);
        run.later(arrivesNs[from.number][to] - run.now(), () -> {
            if (sentOn != 0 && connection[from.number][to] == sentOn) {
                machines.get(to).call(ring -> ring.onPacket(run.now(), from.number, new UnsafeBuffer(packet), 0, packet.length));
            }
        });
    }
}
