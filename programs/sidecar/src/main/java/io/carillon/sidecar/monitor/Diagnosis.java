// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import io.carillon.certification.log.DiskSpace;
import io.carillon.group.ProtocolRange;
import io.carillon.replicator.loss.LossReport;
import io.carillon.service.process.ShellWord;
import io.carillon.sidecar.admin.NodeSample;
import io.carillon.sidecar.admin.NodeStatus;
import io.carillon.wsrep.NodeState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Finds a cluster's problems, each with its cause and what helps. */
final class Diagnosis {
    private static final Duration CERTIFICATE_NOTICE = Duration.ofDays(30);
    private static final long CLOCK_OFFSET_MAX_MS = 5000;

    private final ClusterFacts facts;
    private final NodeSample sample;
    private final List<Overview.Problem> problems = new ArrayList<>();

    private Diagnosis(final ClusterFacts facts) {
        this.facts = facts;
        sample = facts.sample();
    }

    /** The worst come first. */
    static List<Overview.Problem> of(final ClusterFacts facts) {
        final Diagnosis diagnosis = new Diagnosis(facts);
        diagnosis.majority();
        diagnosis.problems.addAll(FailureDiagnosis.of(facts.sample()));
        facts.missing().stream().filter(member -> !FailureDiagnosis.explains(facts.sample(), member.name())).forEach(diagnosis::missing);
        for (final SeenMember member : facts.members()) {
            final MemberReport report = member.report();
            if (member.isSilent()) {
                diagnosis.silent(member.name());
                continue;
            }
            if (!FailureDiagnosis.explains(facts.sample(), member.name())) {
                diagnosis.server(member);
            }
            diagnosis.replication(member);
            if (report != null) {
                diagnosis.machine(member, report);
                diagnosis.reported(member.name(), report);
            } else if (member.answer().isLate()) {
                diagnosis.add(Level.NOTE, "late", member.name(), member.name() + " has not sent its own figures in time, so problems of its"
                    + " machine are not shown.", "Ask again. If it stays late, check the load of its machine.", "");
            }
        }
        diagnosis.cluster();
        diagnosis.problems.addAll(NoticeDiagnosis.of(facts));
        diagnosis.problems.addAll(ScrubDiagnosis.problems(facts));
        diagnosis.problems.addAll(BackupDiagnosis.of(facts).problems());
        diagnosis.problems.addAll(SecurityDiagnosis.of(facts));
        diagnosis.problems.sort(Comparator.comparing(Overview.Problem::level));
        return diagnosis.problems;
    }

    private void add(final Level level, final String code, final String node, final String text, final String advice,
        final String command) {
        problems.add(new Overview.Problem(level, code, node, -1, text, advice, command));
    }

    private ServerCommands commands(final String node) {
        return ServerCommands.of(sample, node);
    }

    private void majority() {
        final NodeStatus status = sample.status();
        if ((sample.isPrimary() && status.obstacle().isEmpty()) || !sample.isInGroup()) {
            return;
        }
        if (!status.obstacle().isEmpty()) {
            add(Level.ERROR, "blocked", "", status.node() + " waits: " + status.obstacle() + ".", "", "");
        } else if (!status.missing().isEmpty()) {
            add(Level.ERROR, "no-majority", "",
                status.node() + " waits for voting members that are not connected: " + String.join(", ", status.missing()) + ".",
                "Start them, or repair the network. Only if they are gone for good, and with them the commits that only they have:",
                "carillon bootstrap --force");
        } else {
            add(Level.ERROR, "no-majority", "", status.node() + " waits for a primary view.",
                "Start the other nodes, or repair the network. Only if they are gone for good, or the cluster is new, run 'carillon"
                + " bootstrap --force' on the node with the data. This shows why links fail:", "carillon ring");
        }
    }

    private void missing(final MissingMember member) {
        final String text = member.name() + " is missing" + (member.cause().isEmpty() ? "." : ": " + member.cause() + ".")
            + (member.failure().isEmpty() ? "" : " Last try to reach " + member.address() + ": " + member.failure() + ".");
        final boolean isSilent = member.isSilent();
        problems.add(new Overview.Problem(Level.WARNING, "missing", member.name(), member.sinceMs(), text,
            isSilent ? "Check its machine and the network. If its server hangs, restart it there:"
                : member.hasLeft() ? "If its server hangs or is Inconsistent, kill it first. Start the server there:"
                : "Start its server there:",
            isSilent ? commands(member.name()).restart() : commands(member.name()).start()));
    }

    private void silent(final String name) {
        add(Level.WARNING, "silent", name, name + " does not answer: it hangs, is overloaded, or is cut off.",
            "Check its machine and the network. If it stays silent, the others continue without it. This shows the links:",
            "carillon ring");
    }

    private void server(final SeenMember member) {
        final String name = member.name();
        switch (member.server()) {
            case ABSENT -> add(Level.WARNING, "server-down", name, "The server of " + name + " does not run; only its sidecar does.",
                "Start the server there:", commands(name).start());
            case HUNG -> add(Level.WARNING, "server-hangs", name, "The server of " + name + " hangs: it does not answer its sidecar.",
                "Check memory and disks there. If the server does not continue, restart it:", commands(name).restart());
            case UNREPLICATED -> add(Level.ERROR, "unreplicated", name, "The server of " + name + " has wsrep_on off. What clients write"
                + " there stays there, and makes the nodes differ.", "Turn it on there, and then compare the nodes with carillon check:",
                commands(name).sql("SET GLOBAL wsrep_on = ON"));
            case OFFLINE -> add(Level.WARNING, "rejecting", name, "The server of " + name + " admits only administrators.",
                "To admit clients again, run there:", commands(name).sql("SET GLOBAL offline_mode = OFF"));
            case REJECTING -> add(Level.WARNING, "rejecting", name, "The server of " + name + " rejects queries.",
                member.is(NodeState.DONOR) ? "That ends with the snapshot, if wsrep_sst_donor_rejects_queries is the cause. Else run there:"
                    : "To accept them again, run there:", commands(name).sql("SET GLOBAL wsrep_reject_queries = NONE"));
            case READ_ONLY -> add(Level.NOTE, "read-only", name, "The server of " + name + " is read-only.",
                "To allow writes again, run there:", commands(name).sql("SET GLOBAL read_only = OFF"));
            case NONE, STARTING, RUNNING -> {
                if (member.isLost() && member.report() == null) {
                    add(Level.WARNING, "server-lost", name, "The server of " + name + " is down, hangs or rejects queries.",
                        "Read its log there:", commands(name).log());
                }
            }
        }
    }

    private void replication(final SeenMember member) {
        final String name = member.name();
        final MemberReport report = member.report();
        final boolean isDonor = facts.members().stream().anyMatch(joiner -> facts.donorOf(joiner).orElse(null) == member);
        final String appliers = "Check its disks and processors. More appliers (wsrep_slave_threads) may help. This shows what they do:";
        if (member.isTooSlow()) {
            add(Level.WARNING, "too-slow", name, name + " applies write sets too slowly, so the others no longer wait for it.", appliers,
                commands(name).sql("SHOW PROCESSLIST"));
        } else if (report != null && report.slowsWriters()) {
            add(Level.WARNING, "flow-control", name, name + " applies write sets more slowly than they come, and slows all writers.",
                appliers, commands(name).sql("SHOW PROCESSLIST"));
        } else if (member.is(NodeState.DONOR) && !isDonor && !member.isLocked()) {
            add(Level.NOTE, "desynced", name, name + " is desynced, as for a backup, and may fall behind.",
                "If no backup or schema change runs there, resync it:", commands(name).sql("SET GLOBAL wsrep_desync = OFF"));
        }
        if (member.isDraining()) {
            add(Level.NOTE, "draining", name, name + " is draining: endpoints send its clients to other servers.",
                "To give it clients again, run on any node:", undrain(name));
        }
    }

    private static String undrain(final String name) {
        return "carillon drain --off " + (name.startsWith("-") ? "-- " : "") + ShellWord.of(name);
    }

    private void machine(final SeenMember member, final MemberReport report) {
        final String name = member.name();
        final MemberReport.Disks disks = report.disks();
        if (disks.isLogAlmostFull()) {
            add(Level.ERROR, "disk-full", name, "The disk of the log of " + name + " is almost full, with "
                + Units.bytes(disks.logFreeBytes()) + " free. On a full disk the node leaves the cluster.", "Make room there:",
                "df -h " + ShellWord.of(disks.logDirectory()));
        } else if (disks.dataTotalBytes() > 0 && new DiskSpace(disks.dataFreeBytes(), disks.dataTotalBytes()).isAlmostFull()) {
            add(Level.ERROR, "disk-full", name, "The disk of the data of " + name + " is almost full, with "
                + Units.bytes(disks.dataFreeBytes()) + " free.", "Make room there:",
                "df -h " + ShellWord.of(disks.dataDirectory()));
        }
        final long leftMs = report.certificateExpiryMs() - facts.timeMs();
        if (report.certificateExpiryMs() >= 0 && leftMs < CERTIFICATE_NOTICE.toMillis()) {
            add(leftMs < 0 ? Level.ERROR : Level.WARNING, "certificate", name, "The certificate of " + name
                + (leftMs < 0 ? " has expired at " : " expires at ") + Instant.ofEpochMilli(report.certificateExpiryMs())
                + ". From then on the other nodes refuse new links to it.",
                "Replace the files of socket.ssl_cert and socket.ssl_key there; the node notices that by itself.", "");
        }
        if (Math.abs(member.clockOffsetMs()) > CLOCK_OFFSET_MAX_MS) {
            add(Level.WARNING, "clock", name, "The clock of " + name + " is " + Units.seconds(Math.abs(member.clockOffsetMs()) / 1e3)
                + (member.clockOffsetMs() > 0 ? " ahead of" : " behind") + " that of " + sample.status().node()
                + ". Replication does not depend on clocks, but timestamps in rows and certificates do.",
                "Check the time service on both machines:", "timedatectl");
        }
    }

    private void reported(final String name, final MemberReport report) {
        if (!report.stoppedBecause().isEmpty() && !FailureDiagnosis.explains(sample, name)) {
            add(Level.ERROR, "inconsistent", name, name + " has left the cluster: " + report.stoppedBecause() + ".",
                "Restart its server, which takes a snapshot if its data differs:", commands(name).restart());
        }
        for (final LossReport loss : report.losses()) {
            add(Level.ERROR, "loss", name, "Commits may be lost, as " + name + " has reported at " + loss.time() + ": " + loss.text(),
                "This report stands until somebody confirms it there:", "carillon confirm-loss");
        }
        if (!report.otherGroupsNode().isEmpty()) {
            add(Level.ERROR, "other-group", name, report.otherGroupsNode() + " belongs to another cluster of the same name, and calls "
                + name + ". Clients may write to both clusters, and neither gets the other's changes.",
                "Correct wsrep_cluster_address, or decide which data to keep, and run 'carillon discard-data' on each node whose data you"
                + " give up. The log there has the details:", commands(name).log());
        }
        report.links().stream().filter(link -> link.state().equals("silent")).forEach(link -> add(Level.WARNING, "link", name,
            "The link from " + name + " to " + link.to() + " on network " + link.network() + " does not answer; another link is used.",
            "Check that network. This shows the links:", "carillon ring"));
    }

    private void cluster() {
        facts.blockingDdl().ifPresent(ddl -> add(Level.WARNING, "ddl", "", "All writes wait for " + ddl.statement() + ", because "
            + ddl.nodes().getFirst().obstacle() + ".", "Wait for its end. Next time, this command may avoid the wait:",
            "carillon alter --help"));
        final List<SeenMember> writable = facts.members().stream().filter(SeenMember::takesWrites).toList();
        if (!writable.isEmpty() && writable.stream().allMatch(SeenMember::isDraining)) {
            add(Level.ERROR, "all-draining", "", "Every server that takes writes is draining, so endpoints have none for their clients.",
                "Give one of them clients again:", undrain(writable.getFirst().name()));
        }
        final long voters = facts.voters();
        if (facts.hasTooFewVoters()) {
            final boolean areComing = voters + facts.joinersWithoutVote() >= facts.minVoters();
            add(Level.ERROR, "too-few-voters", "", "Writes are rejected: the number of voting members is " + voters
                + ", and carillon.min_voters is " + facts.minVoters() + ".",
                areComing ? "Wait for the nodes that are joining." : "Start more nodes. To write without them, run on each node:",
                areComing ? "" : "carillon set carillon.min_voters=" + voters);
        } else if (voters > 2 && voters == facts.minVoters()) {
            add(Level.WARNING, "no-redundancy", "", "The cluster has as many voting members as carillon.min_voters, so writes stop if one"
                + " of them fails.", "Add a node, or lower the option.", "");
        } else if (facts.takesWrites() && facts.failuresSurvived() == 0 && facts.missing().isEmpty()
            && facts.members().stream().allMatch(member -> member.isSpare() || member.isArbitrator())) {
            add(Level.WARNING, "no-redundancy", "", voters == 1 ? "The cluster has only one voting member."
                : voters == 2 ? "The cluster has two voting members, so one crash can leave it without a majority."
                : "One node has half of the votes or more, or the only server, so its crash would stop the cluster.",
                voters > 2 ? "Add a node, or give all members the same weight (pc.weight)." : "Add a node, or an arbitrator:",
                voters > 2 ? "" : "carillon arbitrator --help");
        }
        final List<String> older = sample.status().protocolHeldBy();
        if (sample.isPrimary() && !older.isEmpty()) {
            add(Level.NOTE, "old-version", "", "The members speak protocol " + sample.status().protocol() + ", because these have an older"
                + " version of Carillon: " + String.join(", ", older) + ".", "Upgrade them, one after the other."
                    + (sample.status().protocol() >= ProtocolRange.ONE_SERVER ? ""
                        : " Until the last one is upgraded, locks do not hold between nodes, and their reads can be stale."), "");
        }
    }
}
