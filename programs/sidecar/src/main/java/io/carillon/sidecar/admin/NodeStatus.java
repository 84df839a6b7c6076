// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

import io.carillon.replicator.loss.LossReport;
import java.util.List;

/**
 * What a node says of itself to the command line.
 *
 * @param node node name.
 * @param version of the sidecar.
 * @param pid of the sidecar.
 * @param serverPid of the server in session, 0 for none.
 * @param state as {@code wsrep_local_state_comment}.
 * @param primary whether it is in a primary view.
 * @param group UUID of the group.
 * @param view count of primary views.
 * @param protocol version that the members speak with each other, 0 outside of a view.
 * @param protocolHeldBy who speaks no newer one, where others do.
 * @param missing who votes, and is not linked, where there is no primary view.
 * @param obstacle why there is no primary view, where the count of the members does not explain it, and what to do; else empty.
 * @param losses reports that commits may have been lost, until an operator confirms them.
 * @param writer name of the member to which endpoints send writes; empty: none.
 * @param members of the view.
 * @param ddl long DDL statements that still run on some node.
 * @param positions by name, seqnos and indexes.
 * @param queues by name, bytes and counts.
 * @param memory by name, bytes.
 * @param ring lines about ring and links.
 * @param metrics what the engine measures, by name; none of an arbitrator.
 */
public record NodeStatus(String node, String version, long pid, long serverPid, String state, boolean primary, String group, long view,
    int protocol, List<String> protocolHeldBy, List<String> missing, String obstacle, List<LossReport> losses, String writer,
    List<MemberStatus> members, List<DdlStatus> ddl,
    java.util.Map<String, Long> positions, java.util.Map<String, Long> queues, java.util.Map<String, Long> memory, List<String> ring,
    java.util.Map<String, Object> metrics) {
    /**
     * A member of the view.
     *
     * @param weight 0 for one that has no vote.
     * @param endpoint where other members' endpoints reach its server; empty: they do not.
     * @param draining whether endpoints send its clients to other servers.
     * @param clients of endpoints at its server, said while it drains; else -1.
     * @param server its kind and version; empty: it does not say.
     */
    public record MemberStatus(String name, String id, String session, String incoming, int weight, String state, boolean self,
        String endpoint, boolean draining, int clients, String server) {
    }
}
