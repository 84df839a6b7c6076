// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.group.Check;
import io.carillon.wsrep.DdlInGroup;
import io.carillon.wsrep.LongDdl;
import io.carillon.wsrep.LongDdl.Phase;
import io.carillon.wsrep.WsrepStatus;
import java.util.HashMap;
import java.util.Map;

/** A server's long DDL statements, from their beginning to their end, as the provider leads them (docs/internals/long-ddl.md). */
final class ServerDdl {
    /** One execution of a statement on this server. */
    private static final class Run {
        final DdlStatement statement;
        final long seqno;
        /** The call of its client, if that is on this server; else 0. */
        final long call;
        Phase phase = Phase.BLOCKING;
        boolean hasBegun;
        /** An applier has asked for the origin's outcome, and has had an answer. */
        boolean hasAsked;
        boolean isAnswered;
        /** The record is on the disk, so the position may go beyond the statement. */
        boolean mayOpen;
        /** It has committed or failed. */
        boolean isExecuted;

        Run(final DdlStatement statement, final long seqno, final long call) {
            this.statement = statement;
            this.seqno = seqno;
            this.call = call;
        }
    }

    private final SimulatedServer server;
    private final ServerHost host;
    private final ServerApplier applier;
    private final ServerTable table;
    private final DdlWorkload workload;
    private final NodeMarks marks;
    private final NodeBug bug;
    private final DdlClients clients;
    private final ServerVotes votes;
    /** By the call that asks whether it may open. */
    private final Map<Long, Run> asking = new HashMap<>();
    /** The statement that runs, or ran last; null: there was none. */
    private Run latest;
    /** The sidecar hears nothing of a short statement. */
    private Run reported;
    private DdlInGroup inGroup = DdlInGroup.NONE;
    /** The server shuts down, and the simulator gives that no time. */
    private boolean isEnding;

    ServerDdl(final SimulatedServer server, final ServerHost host, final ServerApplier applier, final ServerVotes votes) {
        this.server = server;
        this.host = host;
        this.applier = applier;
        this.votes = votes;
        table = host.table();
        workload = host.nodes().ddl();
        marks = host.nodes().marks();
        bug = host.nodes().bug();
        clients = new DdlClients(server, host, this);
        readRecord();
    }

    private void readRecord() {
        final ServerTable.DdlRecord record = table.record();
        if (record == null) {
            return;
        }
        if (table.seqno() < record.seqno() || table.definition(record.statement().table()) != record.definition()) {
            marks.hit(table.seqno() < record.seqno() ? NodeMark.DDL_RECORD_TOO_EARLY : NodeMark.DDL_RECORD_TOO_LATE);
            table.record(null);
            return;
        }
        latest = new Run(record.statement(), record.seqno(), 0);
        latest.phase = Phase.REPEATED;
        reported = latest;
    }

    DdlClients clients() {
        return clients;
    }

    // ---- the course of a statement

    /** The turn of {@code statement} in the order; {@code call} is 0 unless its client is here. */
    ServerApplier.Item turn(final DdlStatement statement, final long seqno, final long call) {
        final Run run = new Run(statement, seqno, call);
        return new ServerApplier.Item() {
            @Override
            public boolean isReady() {
                if (!run.hasBegun && !isRunning() && mayBegin(run)) {
                    begin(run);
                }
                return run.isExecuted || run.mayOpen;
            }

            @Override
            public void apply() {
                if (run.isExecuted) {
                    table.commit(seqno, true, host.nodes().order().at(seqno).call(), statement.rows());
                    end(run);
                } else {
                    marks.hit(NodeMark.DDL_OPENED);
                    host.tell("ddl-opens", seqno);
                    table.open(seqno);
                }
            }

            @Override
            public void drop() {
                server.clients().lost(call);
            }
        };
    }

    /** The server has its first primary view, and keeps its data. */
    void repeat() {
        if (isRepeating() && !latest.hasBegun) {
            marks.hit(NodeMark.DDL_REPEATED);
            begin(latest);
        }
    }

    private boolean mayBegin(final Run run) {
        if (!comparesOutcomes() || run.call != 0 || isEnding) {
            return true;
        }
        if (!run.hasAsked) {
            run.hasAsked = true;
            server.outcomes().beforeDdl(run.seqno, () -> {
                run.isAnswered = true;
                resume();
            });
        }
        return run.isAnswered;
    }

    /** The other runs keep their servers at release 1.0.0, which votes on errors. */
    private boolean comparesOutcomes() {
        return host.nodes().failures().happen();
    }

    private void compare(final Run run) {
        if (comparesOutcomes() && !run.isExecuted) {
            server.outcomes().afterDdl(run.seqno, run.statement, run.call != 0, () -> executed(run));
        } else {
            executed(run);
        }
    }

    private void begin(final Run run) {
        host.tell("ddl-begins", run.seqno);
        latest = run;
        run.hasBegun = true;
        run.isExecuted = isEnding;
        if (run.phase == Phase.BLOCKING) {
            server.later(workload.passAfterNs(), () -> ask(run));
        }
        // A node that catches up after the faults may have many statements to run, and the time for that is bounded.
        server.later(host.isHealed() ? 2 * workload.passAfterNs() : workload.runNs(run.statement), () -> compare(run));
    }

    private void ask(final Run run) {
        if (run.isExecuted) {
            return;
        }
        reported = run;
        run.phase = Phase.OPEN;
        if (run.call != 0) {
            clients.promise(run.seqno);
        }
        final long call = server.clients().newCall();
        asking.put(call, run);
        server.call(call, () -> server.replicator().longDdl(call, report()));
    }

    /** The answer to a call that may be its own. */
    void answered(final long call, final WsrepStatus status) {
        final Run run = asking.remove(call);
        if (run == null) {
            return;
        }
        Check.that(status == WsrepStatus.OK, "a sidecar lets its server open DDL", call, run.seqno);
        if (!run.isExecuted) {
            if (bug != NodeBug.DDL_NOT_RECORDED) {
                table.record(new ServerTable.DdlRecord(run.statement, run.seqno, table.definition(run.statement.table())));
            }
            afterForcing(() -> {
                run.mayOpen = true;
                applier.resume();
            });
        }
    }

    private void executed(final Run run) {
        if (run.isExecuted) {
            return;
        }
        run.isExecuted = true;
        if (isOpen()) {
            table.define(run.seqno, run.statement.rows());
            afterForcing(() -> end(run));
        } else {
            resume();
        }
    }

    private void resume() {
        if (!isEnding) {
            applier.resume();
        }
    }

    /** Other crashes would seldom hit these short moments, in which the record and the tables disagree. */
    private void afterForcing(final Runnable next) {
        final long forceNs = workload.forceNs();
        if (host.nodes().has(NodeTrouble.LONE_DEATHS) && workload.crashes()) {
            server.later(forceNs / 2, host::crashServer);
        }
        server.later(forceNs, next);
    }

    private void end(final Run run) {
        if (run.phase == Phase.ENDED) {
            return;
        }
        host.tell("ddl-ends", run.seqno);
        final boolean wasOpen = run.mayOpen;
        run.phase = Phase.ENDED;
        table.record(null);
        table.compareRows(Tables.NONE);
        host.completed(table.seqno());
        final boolean hasFailed = run.statement.failsEverywhere() || run.statement.failsOn() == host.number() && !host.isHealed();
        if (hasFailed && !isEnding && !comparesOutcomes()) {
            marks.hit(wasOpen ? NodeMark.OPEN_DDL_FAILED : NodeMark.BLOCKING_DDL_FAILED);
            votes.failed(run.seqno, "duplicate key");
        }
        if (run.call != 0) {
            clients.ended(run.seqno, run.call);
        }
        if (run == reported) {
            tellSidecar();
        }
        wake();
        resume();
    }

    /** The server shuts down: it waits for the statement that runs, and for those that it was given. */
    void finish() {
        isEnding = true;
        if (isRunning() && latest.hasBegun) {
            executed(latest);
            if (isOpen()) {
                end(latest);
            }
        }
    }

    /** A snapshot replaces the data, and the record with it. */
    void forget() {
        if (isRunning()) {
            latest.isExecuted = true;
            latest.phase = Phase.ENDED;
            server.clients().lost(latest.call);
            server.later(0, this::tellSidecar);
        }
    }

    // ---- the sidecar

    /** The server has said hello to a sidecar. */
    void attached() {
        if (isOpen() && latest.hasBegun) {
            marks.hit(NodeMark.OPEN_DDL_OUTLIVED_SIDECAR);
        }
        tellSidecar();
    }

    void tellSidecar() {
        if (reported != null && server.replicator() != null && !isEnding) {
            server.replicator().longDdl(0, report());
        }
    }

    private LongDdl report() {
        final boolean hides = bug == NodeBug.OPEN_DDL_COUNTS_AS_ENDED && reported.phase == Phase.OPEN;
        return new LongDdl(reported.seqno, hides ? Phase.BLOCKING : reported.phase, reported.statement.usualNs() / 1_000_000,
            "ALTER TABLE", "", clients.promised(), 1, -1, 0);
    }

    void inGroup(final DdlInGroup now) {
        if (isOpen() && server.isInSync() && inGroup.released() < latest.seqno && now.released() >= latest.seqno) {
            marks.hit(NodeMark.DDL_RELEASED_WHILE_OPEN);
        }
        if (!now.equals(inGroup)) {
            inGroup = now;
            host.tell("ddl-held " + now.held() + ", unanswered " + now.unanswered() + ", released", now.released());
            wake();
        }
    }

    DdlInGroup inGroup() {
        return inGroup;
    }

    private void wake() {
        server.later(0, () -> {
            clients.goOn();
            server.reads().goOn();
        });
    }

    // ---- who waits

    boolean isRunning() {
        return latest != null && latest.phase != Phase.ENDED;
    }

    /** Tells whether the server's position is beyond a statement that has not ended. */
    boolean isOpen() {
        return isRunning() && table.seqno() >= latest.seqno;
    }

    private boolean isRepeating() {
        return isRunning() && latest.phase == Phase.REPEATED;
    }

    /** The data has the effect of every seqno up to this one. */
    long complete() {
        return isOpen() ? latest.seqno - 1 : table.seqno();
    }

    /** Tells whether a write set of {@code tables}, whose turn has come, may commit now. */
    boolean letsPass(final int tables) {
        if (!isRunning()) {
            return true;
        }
        final boolean passes = !isRepeating()
            && (!latest.statement.changes(tables) || bug == NodeBug.DDL_PASSED_BY_ITS_TABLE && tables != Tables.ALL);
        if (!passes || tables != Tables.NONE) {
            marks.hit(passes ? NodeMark.DDL_PASSED : NodeMark.DDL_STOPPED_ORDER);
        }
        return passes;
    }

    /** Tells whether a client's write set of {@code tables} must not be sent now. */
    boolean holds(final int tables) {
        return latest != null && latest.statement.changes(tables) && (isRunning() || inGroup.held() >= latest.seqno);
    }

    /** What a transaction has seen that reads {@code tables} now. */
    long lastSeen(final int tables) {
        return isRunning() && latest.statement.changes(tables) && bug != NodeBug.OLD_ROWS_HAVE_SEEN_DDL ? complete() : table.seqno();
    }

    /** Tells whether a causal read that the sidecar has answered with {@code seqno} may run now. */
    boolean letsRead(final long seqno) {
        if (table.seqno() < seqno || !isOpen() || seqno < latest.seqno) {
            return table.seqno() >= seqno;
        }
        final boolean passes = inGroup.unanswered() == latest.seqno || bug == NodeBug.READ_PASSES_ANSWERED_DDL;
        marks.hit(passes ? NodeMark.READ_PASSED_DDL : NodeMark.READ_WAITED_FOR_DDL);
        return passes;
    }

    /** The server is told that it is synced; {@code isMember}: not as a stand-in, which is told so before it has run anything. */
    void synced(final boolean isMember) {
        Check.that(!isMember || !isRepeating(), "a server is not synced before it has repeated its DDL");
        table.compareRows(isRunning() ? 1 << latest.statement.table() : Tables.NONE);
    }

    /** What it still waits for, or null. */
    String unsettled() {
        return isRunning() ? "still runs DDL " + latest.seqno
            : inGroup.held() >= 0 ? "waits for the release of DDL " + inGroup.held() : null;
    }
}
