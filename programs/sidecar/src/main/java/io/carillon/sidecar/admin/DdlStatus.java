// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

import io.carillon.group.MemberId;
import io.carillon.replicator.members.MemberState;
import io.carillon.wsrep.LongDdl;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

/**
 * A long DDL statement that still runs on some node.
 *
 * @param statement its first words.
 * @param since when it began on the node that has run it longest, in ISO 8601.
 * @param runningMs for how long it has run there.
 */
public record DdlStatus(long seqno, String statement, String since, long runningMs, List<OnNode> nodes) {
    /**
     * The statement on one node.
     *
     * @param state {@code passing}, {@code blocking}, {@code repeating}, {@code ended} or {@code pending}.
     * @param runningMs for how long it has run there, or ran; -1: unknown.
     * @param obstacle why write sets do not pass it there. If they do, it is empty or names the lock that the statement waits for.
     * @param connection id of the statement's client, if that is on this node and has no answer yet; else -1.
     * @param heldClients how many other clients the node holds back.
     * @param stoppedAt seqno of a write set that waits for the statement there, and with it all later ones; -1: none.
     */
    public record OnNode(String name, String state, long runningMs, String obstacle, long connection, int heldClients, long stoppedAt) {
    }

    /** The statements that the {@code reports} of the {@code members} show as running, the earliest first. */
    static List<DdlStatus> of(final List<MemberState> members, final Map<MemberId, LongDdl> reports, final Instant now) {
        return reports.values().stream().filter(DdlStatus::isRunning).map(LongDdl::seqno).distinct().sorted().map(seqno -> {
            final List<LongDdl> running = reports.values().stream().filter(ddl -> ddl.seqno() == seqno && isRunning(ddl)).toList();
            final long runningMs = running.stream().mapToLong(LongDdl::runningMs).max().orElseThrow();
            final List<OnNode> nodes = members.stream().filter(MemberState::hasServer)
                .map(member -> onNode(member, reports.getOrDefault(member.id(), LongDdl.NONE), seqno)).toList();
            final Instant since = now.minusMillis(runningMs).truncatedTo(ChronoUnit.SECONDS);
            return new DdlStatus(seqno, running.getFirst().statement(), since.toString(), runningMs, nodes);
        }).toList();
    }

    private static boolean isRunning(final LongDdl ddl) {
        return ddl.phase() != LongDdl.Phase.ENDED;
    }

    private static OnNode onNode(final MemberState member, final LongDdl ddl, final long seqno) {
        final long connection = ddl.promised() == seqno ? ddl.connection() : -1;
        if (ddl.seqno() != seqno) {
            // A node reports no statement that was short there.
            final boolean hasEnded = ddl.seqno() > seqno || member.hasData() && member.released() >= seqno && !isRunning(ddl);
            return new OnNode(member.name(), hasEnded ? "ended" : "pending", -1, "", connection, ddl.heldClients(), -1);
        }
        final String state = switch (ddl.phase()) {
            case ENDED -> "ended";
            case BLOCKING -> "blocking";
            case OPEN -> "passing";
            case REPEATED -> "repeating";
        };
        return new OnNode(member.name(), state, ddl.runningMs(), ddl.obstacle(), connection, ddl.heldClients(), ddl.stoppedAt());
    }
}
