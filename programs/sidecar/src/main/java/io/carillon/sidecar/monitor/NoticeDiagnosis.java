// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import io.carillon.mysql.ipc.Stall;
import io.carillon.replicator.ClusterRoom;
import io.carillon.sidecar.admin.NodeNotices;
import java.util.ArrayList;
import java.util.List;

/** The part of the {@link Diagnosis} that comes from the members' {@link NodeNotices}. */
final class NoticeDiagnosis {
    private final ClusterFacts facts;
    private final List<Overview.Problem> problems = new ArrayList<>();

    private NoticeDiagnosis(final ClusterFacts facts) {
        this.facts = facts;
    }

    static List<Overview.Problem> of(final ClusterFacts facts) {
        final NoticeDiagnosis diagnosis = new NoticeDiagnosis(facts);
        for (final SeenMember member : facts.members()) {
            if (member.isLocked()) {
                diagnosis.lock(member);
            }
            diagnosis.stall(member);
            diagnosis.retries(member);
            diagnosis.replica(member);
            diagnosis.protections(member);
        }
        diagnosis.refusedWrites();
        facts.members().stream().map(member -> member.notices().interruptedAlter()).filter(table -> !table.isEmpty()).distinct()
            .forEach(diagnosis::interruptedAlter);
        return diagnosis.problems;
    }

    private String sql(final SeenMember member, final String statement) {
        return ServerCommands.of(facts.sample(), member.name()).sql(statement);
    }

    private void lock(final SeenMember member) {
        final NodeNotices notices = member.notices();
        final boolean blocks = facts.blockingLock().filter(member::equals).isPresent();
        final boolean isOfAlter = notices.lock() == NodeNotices.Lock.OF_ALTER;
        final boolean isDonor = facts.members().stream().anyMatch(joiner -> facts.donorOf(joiner).filter(member::equals).isPresent());
        final boolean isOfClient = notices.lockHolder() != 0 && !isOfAlter && !isDonor;
        final String cause = isOfClient ? " by connection " + notices.lockHolder() + ", as for a backup"
            : isOfAlter ? " by carillon alter" : isDonor ? " while it gives a snapshot" : "";
        problems.add(new Overview.Problem(blocks ? Level.ERROR : Level.NOTE, "locked", member.name(), -1,
            "The server of " + member.name() + " is locked" + cause + ". "
                + (blocks ? whyClientsWait(member) : "It may fall behind, and writes of its direct clients wait."),
            "Wait until the lock is released." + (isOfClient ? " To end it now, which spoils that backup, run there:" : ""),
            isOfClient ? sql(member, "KILL " + notices.lockHolder()) : ""));
    }

    private String whyClientsWait(final SeenMember member) {
        if (facts.members().stream().anyMatch(other -> !other.isLocked() && other.takesWrites()
            && other.ring().id().equals(facts.sample().view().writer()))) {
            return "Another server is about to become the writer.";
        }
        return switch (member.notices().lock()) {
            case OF_ENDPOINT -> "It stays the writer, because the lock came through an endpoint. Connect backups to a server directly.";
            case OF_ALTER -> "It stays the writer, because the command has not drained it.";
            case FRAGILE -> "It stays the writer, because writes of another node would break this kind of lock.";
            case YIELDS -> "No other server can become the writer.";
            case NONE -> "It is the writer.";
        };
    }

    private void stall(final SeenMember member) {
        final Stall stall = member.notices().stall();
        final String name = member.name();
        final String since = " has committed nothing for " + stall.seconds() + " s";
        final String kill = stall.client() == 0 ? "" : sql(member, "KILL " + stall.client());
        switch (stall.kind()) {
            case WAITS -> problems.add(new Overview.Problem(Level.ERROR, "stalled", name, -1,
                name + " is stalled, and" + since + ". " + stall.waits(),
                kill.isEmpty() ? "Check the disks there, and read the server's log. This shows what its threads do:"
                    : "The node ends that client after six times carillon.stall_timeout. To end it now, run there:",
                kill.isEmpty() ? sql(member, "SHOW PROCESSLIST") : kill));
            case HANGS -> problems.add(new Overview.Problem(Level.ERROR, "stalled", name, -1,
                name + " is stalled, and" + since + ". " + stall.waits(),
                "No client is known to be in the way. Check the disks there, save the output of SHOW PROCESSLIST and SHOW ENGINE INNODB"
                    + " STATUS, and restart the server. Kill it if it does not stop:", ServerCommands.of(facts.sample(), name).restart()));
            case BACKUP -> problems.add(new Overview.Problem(Level.NOTE, "locked", name, -1,
                name + since + ", because it is locked, as for a backup. " + stall.waits(),
                "Wait until the lock is released." + (kill.isEmpty() ? "" : " To end it now, which spoils that backup, run there:"), kill));
            case WORKS -> {
                if (facts.sample().status().ddl().isEmpty()) { // status shows DDL in lines of its own
                    problems.add(new Overview.Problem(Level.NOTE, "long-write", name, -1,
                        name + since + ", because one statement or transaction takes long. " + stall.waits(), "Wait for its end.", ""));
                }
            }
            case NONE -> {
                // The server commits, or has nothing to commit.
            }
        }
    }

    private void retries(final SeenMember member) {
        if (!member.notices().retried().isEmpty()) {
            problems.add(new Overview.Problem(Level.ERROR, "apply-waits", member.name(), -1,
                "The server of " + member.name() + " cannot apply " + member.notices().retried() + ". It tries again, and falls behind.",
                "Remove the cause there, such as a full disk. The node then continues by itself, and nothing is lost.", ""));
        }
    }

    private void refusedWrites() {
        final String advice = "Make room on the disks that are almost full. DROP, TRUNCATE, DELETE and PURGE BINARY LOGS still work, and"
            + " writes continue by themselves.";
        if (facts.members().stream().anyMatch(member -> member.notices().shortage() == ClusterRoom.Shortage.OF_CLUSTER)) {
            problems.add(new Overview.Problem(Level.ERROR, "writes-refused", "", -1,
                "The cluster refuses writes, because no majority of its nodes has room on the disk.", advice, ""));
            return;
        }
        facts.members().stream().filter(member -> member.notices().shortage() == ClusterRoom.Shortage.OF_NODE)
            .forEach(member -> problems.add(new Overview.Problem(Level.ERROR, "writes-refused", member.name(), -1,
                member.name() + " refuses writes, because its disk is almost full. The other nodes take them.", advice, "")));
    }

    private void replica(final SeenMember member) {
        final String name = member.name();
        switch (member.notices().replica()) {
            case STOPPED -> problems.add(new Overview.Problem(Level.WARNING, "replica-stopped", name, -1,
                "A replication channel of " + name + " is stopped, and brings no transactions from its source.",
                "Remove the cause and run START REPLICA there, or RESET REPLICA ALL if the source is no longer needed. The server's log"
                    + " names the cause, and so does this:", ServerCommands.of(facts.sample(), name).channels()));
            case CONNECTING -> problems.add(new Overview.Problem(Level.WARNING, "replica-connecting", name, -1,
                "A replication channel of " + name + " has no connection to its source.",
                "Check the source, the network and the channel's account. This shows the last error there:",
                ServerCommands.of(facts.sample(), name).channels()));
            case NONE, STANDBY, RUNNING -> {
                // The table of members shows these states.
            }
        }
    }

    private void protections(final SeenMember member) {
        member.notices().protectionsOff().forEach((protection, consequence) -> problems.add(new Overview.Problem(Level.WARNING,
            "protection", member.name(), -1, "The protection " + protection + " is off on " + member.name() + ".", consequence, "")));
    }

    private void interruptedAlter(final String table) {
        problems.add(new Overview.Problem(Level.WARNING, "alter-interrupted", "", -1,
            "carillon alter was interrupted, and has not finished its change of " + table + ". Only some nodes may have the change.",
            "Run the same command again. To give the change up instead:", "carillon alter --abandon"));
    }
}
