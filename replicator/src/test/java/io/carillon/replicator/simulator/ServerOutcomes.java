// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.group.Check;
import io.carillon.replicator.FailedServer;
import io.carillon.replicator.simulator.ObservedFailures.Mark;
import io.carillon.wsrep.DdlOutcome;
import io.carillon.wsrep.ReplicationEngine;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** What a provider does when its appliers fail, and how it compares the outcomes of DDL (docs/internals/replication.md, "5. Outcomes"). */
final class ServerOutcomes {
    private static final long AGAIN_NS = 200_000_000L;

    private record Question(LongConsumer ask, Consumer<byte[]> answer) {
    }

    private final SimulatedServer server;
    private final ServerHost host;
    private final ServerApplier applier;
    private final ApplyFailures failures;
    private final ObservedFailures observed;
    private final Map<Long, Question> questions = new HashMap<>();
    /** The write set that the applier has last tried in vain for a passing reason, and whether that reason still holds. */
    private long hindered = -1;
    private boolean isHindered;
    /** The seqno at which the server has stopped; -1: it has not. */
    private long stoppedAt = -1;

    ServerOutcomes(final SimulatedServer server, final ServerHost host, final ServerApplier applier) {
        this.server = server;
        this.host = host;
        this.applier = applier;
        failures = host.nodes().failures();
        observed = host.nodes().observedFailures();
    }

    boolean hasStopped() {
        return stoppedAt >= 0;
    }

    /** Tells whether the applier gets through another node's write set now. For a passing reason it tries again later. */
    boolean getsThrough(final long seqno) {
        if (hindered != seqno && !host.isHealed() && failures.hindranceNs(host.number(), seqno) > 0) {
            hindered = seqno;
            isHindered = true;
            server.later(failures.hindranceNs(host.number(), seqno), () -> {
                isHindered = false;
                observed.hit(Mark.APPLIED_AFTER_A_FAILURE);
                applier.resume();
            });
        }
        return !isHindered;
    }

    /** The server's position has passed another node's write set. For a lasting reason the data lacks it. */
    void applied(final long seqno) {
        if (mayStop() && failures.isLasting(host.number(), seqno)) {
            host.table().lack(seqno);
            if (host.nodes().bug() != NodeBug.FAILED_WRITE_SET_SKIPPED) {
                stop(seqno);
            }
        }
    }

    /** If the last server with data stopped, only an operator could end the run, by giving commits up. */
    private boolean mayStop() {
        return failures.happen() && !host.isHealed() && server.replicator() != null && host.nodes().othersWithData(host.number()) > 0;
    }

    private void stop(final long seqno) {
        host.tell("fails", seqno);
        stoppedAt = seqno;
        host.table().markInconsistent();
        applier.stop();
        server.replicator().vote(seqno, ReplicationEngine.RESULT_DIFFERS, "write set " + seqno + " cannot be applied");
        server.replicator().giveUp();
        Check.that(server.positions().namesNoHistory(), "a server that has failed cannot start from its position", seqno, 0);
        server.later(failures.operatorNs(host.number(), seqno), this::restart);
    }

    private void restart() {
        if (server.replicator().failedServers().stream().anyMatch(FailedServer::awaitsChoice)) {
            observed.hit(Mark.MAJORITY_WENT_ON_LOGGING);
        }
        host.restartServer();
    }

    /** The sidecar has left the group. */
    void left(final boolean wasAsked) {
        if (hasStopped() && !wasAsked) {
            observed.left(stoppedAt);
        }
    }

    /** Runs {@code begin} when an applier may begin the statement {@code seqno}. */
    void beforeDdl(final long seqno, final Runnable begin) {
        ask(new Question(call -> server.replicator().outcomeWanted(call, seqno), outcome -> begin.run()));
    }

    /** The statement {@code seqno} has run here. Runs {@code goOn} unless the group has another outcome. */
    void afterDdl(final long seqno, final DdlStatement statement, final boolean isOrigin, final Runnable goOn) {
        final boolean hasFailed = statement.failsEverywhere() || statement.failsOn() == host.number();
        final byte[] bytes = {(byte) (hasFailed ? 1 : 0), (byte) (isOrigin ? 1 : 0)};
        ask(new Question(call -> server.replicator().outcome(call, new DdlOutcome(seqno, hasFailed, bytes)), ofGroup -> {
            Check.that(ofGroup.length > 0, "a DDL statement has an outcome", seqno, 0);
            final boolean agrees = ofGroup[0] == bytes[0] || host.nodes().bug() == NodeBug.OUTCOME_NOT_COMPARED;
            if (ofGroup[1] == 0) {
                observed.hit(Mark.OUTCOME_OF_ANOTHER_NODE);
            }
            if (agrees && hasFailed) {
                observed.hit(Mark.DDL_FAILED_ALIKE);
            }
            if (!agrees && mayStop()) {
                observed.hit(Mark.DDL_DIFFERED);
                stop(seqno);
            } else {
                observed.wentOn(seqno, agrees ? hasFailed : ofGroup[0] != 0);
                goOn.run();
            }
        }));
    }

    private void ask(final Question question) {
        final long call = server.clients().newCall();
        questions.put(call, question);
        server.later(0, () -> server.call(call, () -> question.ask.accept(call)));
    }

    void answered(final long call, final byte[] outcome) {
        final Question question = questions.remove(call);
        if (question != null) {
            server.later(0, () -> {
                if (!hasStopped()) {
                    question.answer.accept(outcome);
                }
            });
        }
    }

    /** The answer to a call that may be its own: the node is in no primary view. */
    void refused(final long call) {
        final Question question = questions.remove(call);
        if (question != null && !hasStopped()) {
            server.later(AGAIN_NS, () -> ask(question));
        }
    }
}
