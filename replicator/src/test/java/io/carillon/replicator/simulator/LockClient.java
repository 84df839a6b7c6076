// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.group.Check;
import io.carillon.replicator.simulator.ObservedOneServer.Mark;
import io.carillon.replicator.simulator.ObservedOneServer.Tenure;
import io.carillon.wsrep.ReplicationEngine;
import io.carillon.wsrep.Seqno;
import io.carillon.wsrep.WsrepStatus;

/**
 * The clients of one server that take one named lock in turn, write and release it: a model of the provider's {@code named_locks.c}. When
 * the faults have ended, a last one waits until it has the lock.
 */
final class LockClient {
    private static final long NO_CALL = 0;

    private enum Phase { IDLE, LOOKS, ASKS, WAITS, AWAITS_APPLIERS, HOLDS, DONE }

    private final SimulatedServer server;
    private final ServerHost host;
    private final OneServerWorkload workload;
    private final ObservedOneServer observed;
    private final long name;
    private Phase phase = Phase.IDLE;
    private boolean knowsLocks;
    private long holder;
    private long call = NO_CALL;
    private long write = NO_CALL;
    private long grantSeqno;
    private Tenure tenure;

    LockClient(final SimulatedServer server, final ServerHost host, final long name) {
        this.server = server;
        this.host = host;
        this.name = name;
        workload = host.nodes().oneServer();
        observed = host.nodes().observedOneServer();
        server.later(workload.nextLockStepNs(), this::step);
    }

    private void step() {
        switch (phase) {
            case IDLE -> begin();
            case WAITS -> {
                if (!host.isHealed() && workload.random().chance(0.1)) {
                    observed.marks().add(Mark.LOCK_GIVEN_UP);
                    release(Phase.IDLE);
                }
            }
            case AWAITS_APPLIERS, HOLDS -> use();
            case LOOKS, ASKS, DONE -> { }
        }
        if (phase != Phase.DONE) {
            server.later(workload.nextLockStepNs() * (server.isOpen() ? 1 : 10), this::step);
        }
    }

    private void begin() {
        if (server.isOpen() && knowsLocks) {
            holder = server.clients().newCall();
            ask(!host.isHealed() && workload.random().chance(0.15) ? Phase.LOOKS : Phase.ASKS);
        }
    }

    private void ask(final Phase how) {
        phase = how;
        call = server.clients().newCall();
        host.tell("lock-" + name + "-" + how, call);
        server.replicator().lock(call, name, how == Phase.LOOKS ? ReplicationEngine.NO_HOLDER : holder, how == Phase.WAITS);
    }

    /** The answer to a call that may be its own. It may not call the sidecar at once, which no provider could. */
    void answered(final long answeredCall, final WsrepStatus status, final long seqno) {
        if (answeredCall != call) {
            return;
        }
        call = NO_CALL;
        Check.that(phase != Phase.WAITS || status != WsrepStatus.TRX_FAIL, "a client that waits is not told that the lock is busy");
        if (phase == Phase.LOOKS || status == WsrepStatus.CONN_FAIL || status == WsrepStatus.OK && seqno < 0) {
            markIf(phase == Phase.LOOKS && status == WsrepStatus.OK, Mark.LOCK_FOUND_FREE);
            phase = Phase.IDLE;
        } else if (status == WsrepStatus.OK) {
            markIf(phase == Phase.WAITS, Mark.LOCK_AWAITED);
            phase = Phase.AWAITS_APPLIERS;
            grantSeqno = seqno;
            goOn();
        } else {
            observed.marks().add(Mark.LOCK_BUSY);
            final long asker = holder;
            server.later(0, () -> {
                if (phase == Phase.ASKS && holder == asker) {
                    ask(Phase.WAITS);
                }
            });
        }
    }

    /** The server has applied more. */
    void goOn() {
        if (phase == Phase.AWAITS_APPLIERS && server.table().seqno() >= grantSeqno) {
            phase = Phase.HOLDS;
            tenure = new Tenure(name, holder, host.number(), server.table().seqno());
            host.tell("lock-" + name + "-held", grantSeqno);
        }
    }

    private void use() {
        goOn();
        if (phase != Phase.HOLDS || server.clients().isOpen(write)) {
            return;
        }
        if (workload.random().chance(host.isHealed() ? 0.5 : 0.15)) {
            release(host.isHealed() ? Phase.DONE : Phase.IDLE);
        } else {
            server.clients().writeAsHolder(host.nodes().bug() == NodeBug.HOLDER_NOT_FENCED ? Seqno.UNDEFINED : grantSeqno, begun -> {
                write = begun;
                observed.writes(begun, tenure);
                host.tell("lock-" + name + "-writes", begun);
            });
        }
    }

    private void release(final Phase next) {
        host.tell("unlock-" + name, holder);
        phase = next;
        call = NO_CALL;
        server.replicator().unlock(name, holder);
    }

    void locksKnown(final boolean areKnown) {
        knowsLocks = areKnown;
    }

    /** The provider's reader may be slow, and a holder writes until that thread has read the word. */
    void toldOfLoss() {
        final long loser = holder;
        if (phase == Phase.HOLDS || phase == Phase.AWAITS_APPLIERS) {
            server.later(workload.nextLateNs(), () -> {
                if (holder == loser) {
                    lose();
                }
            });
        }
    }

    /** A holder is disconnected, whatever becomes of its last write. */
    private void lose() {
        if (phase == Phase.HOLDS || phase == Phase.AWAITS_APPLIERS) {
            observed.marks().add(Mark.LOCK_LOST);
            host.tell("lock-" + name + "-lost", holder);
            phase = Phase.IDLE;
            write = NO_CALL;
        }
    }

    void lostSidecar() {
        lose();
        phase = phase == Phase.DONE ? phase : Phase.IDLE;
        call = NO_CALL;
        knowsLocks = false;
    }

    /** What it still waits for after the faults, or null. */
    String unsettled() {
        return phase == Phase.DONE || phase == Phase.IDLE && !knowsLocks ? null : "has a client of the lock " + name + " that " + phase;
    }

    private void markIf(final boolean isSo, final Mark mark) {
        if (isSo) {
            observed.marks().add(mark);
        }
    }
}
