// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor;

import io.carillon.doctor.checks.Advice;
import io.carillon.doctor.setup.ServerSession;
import io.carillon.sql.ChosenServers;
import io.carillon.sql.NodeDiscovery;
import io.carillon.sql.ServerAddress;
import io.carillon.sql.SqlAccount;
import io.carillon.sql.StepFailure;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Opens a session on each server that can be reached, and says what stays unchecked for lack of the others. */
public final class SessionOpener {
    private final SqlAccount account;
    private final Advice advice;
    private final List<ServerSession> sessions = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private Map<ServerAddress, SqlAccount> tunnels = Map.of();

    public SessionOpener(final SqlAccount account, final Advice advice) {
        this.account = account;
        this.advice = advice;
    }

    /** The other members are first tried by these tunnels of the node's sidecar, which need no password. */
    public SessionOpener through(final Map<ServerAddress, SqlAccount> toOtherMembers) {
        tunnels = toOtherMembers;
        return this;
    }

    /** With only one address, the members that its server knows are tried, too. */
    public List<ServerSession> connect(final ChosenServers chosen) throws SQLException {
        final List<ServerAddress> addresses = chosen.addresses();
        for (final ServerAddress address : addresses) {
            open(address);
        }
        if (sessions.isEmpty()) {
            advice.unchecked("Tables, clocks, and the servers' settings: " + failures.getFirst());
            return sessions;
        }
        final ServerSession first = sessions.getFirst();
        try {
            chosen.requireIdentity(first.status("wsrep_gcomm_uuid"));
        } catch (final StepFailure other) {
            first.close();
            advice.unchecked("Tables, clocks, and the servers' settings: " + other.getMessage());
            return List.of();
        }
        final List<String> members = Stream.of(first.status("wsrep_incoming_addresses").split(",")).filter(one -> !one.isBlank()).toList();
        for (final ServerAddress tunnel : sessions.size() < members.size() ? tunnels.keySet() : Set.<ServerAddress>of()) {
            open(tunnel);
        }
        if (addresses.size() == 1 && sessions.size() < members.size()) {
            for (final ServerAddress address : NodeDiscovery.candidates(members, first.variable("wsrep_cluster_address"),
                Integer.parseInt(first.variable("port")))) {
                open(address);
            }
        }
        if (sessions.size() < members.size()) {
            advice.unchecked("The server settings of " + (members.size() - sessions.size()) + " of " + members.size() + " nodes"
                + (failures.isEmpty() ? "" : " (" + failures.getLast() + ")")
                + ". Name an account that can log in on all nodes, with --defaults-file, or with --user and --ask-password");
        }
        return sessions;
    }

    private void open(final ServerAddress address) throws SQLException {
        final ServerSession session;
        try {
            session = new ServerSession(address, tunnels.getOrDefault(address, account));
        } catch (final SQLException e) {
            final String reason = String.valueOf(e.getMessage()).replaceFirst("^\\(conn=-?\\d+\\) ", "");
            failures.add(address + ": " + (reason.startsWith("Socket fail to connect") ? "no server answers there" : reason));
            return;
        }
        final String identity = session.status("wsrep_gcomm_uuid");
        if (sessions.stream().anyMatch(other -> !identity.isEmpty() && other.status("wsrep_gcomm_uuid").equals(identity))) {
            session.close();
        } else {
            sessions.add(session);
        }
    }
}
