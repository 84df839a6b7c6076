// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.doctor.setup.NodeConfiguration;
import io.carillon.group.transport.PeerAddress;
import io.carillon.replicator.node.NodeSettings;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;

/** Whether the node's ports are free, and whether those of the other nodes can be reached. */
final class PortCheck implements Examination {
    private static final int CONNECT_MS = 2000;
    private static final int SNAPSHOT_PORT = 4444;

    @Override
    public String subject() {
        return "ports";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) throws IOException {
        final NodeConfiguration node = machine.configuration();
        final boolean hasSidecar = !machine.status().isMissingNode();
        if (!machine.isRunning()) {
            final String snapshots = node.server().text("wsrep_sst_receive_address", "AUTO");
            free(node.listen(), "replication: the server would not start", "base_port in wsrep_provider_options", advice);
            free(new PeerAddress("0.0.0.0", snapshots.equalsIgnoreCase("AUTO") ? SNAPSHOT_PORT
                : PeerAddress.parse(snapshots, SNAPSHOT_PORT).port()), "snapshots: it could not receive one", "wsrep_sst_receive_address",
                advice);
            reachable(node, advice); // a running node reports its missing members itself
        }
        final PeerAddress http = NodeSettings.http(node.options());
        if (http != null && !hasSidecar && (!machine.isRunning() || machine.movesFromGalera()) && isTaken(http)) {
            advice.warning("Another process listens at " + http + ", perhaps clustercheck. The node would answer no health check, and show"
                + " no page and no metrics.", "Stop that process, or choose another port with carillon.http. This names the process:",
                "ss -ltnp 'sport = :" + http.port() + "'");
        }
    }

    private static void free(final PeerAddress address, final String use, final String option, final Advice advice) throws IOException {
        if (isTaken(address)) {
            advice.error("Another process has port " + address.port() + ", which the node needs for " + use + ".",
                "Stop that process, or choose another port with " + option + ". This names the process:",
                "ss -ltnp 'sport = :" + address.port() + "'");
        }
    }

    private static boolean isTaken(final PeerAddress address) throws IOException {
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(new InetSocketAddress(address.host(), address.port()));
            return false;
        } catch (final BindException e) {
            if (String.valueOf(e.getMessage()).contains("in use")) {
                return true;
            }
            throw new IOException("cannot listen at " + address + ": " + e.getMessage(), e);
        }
    }

    /** A refused connection only means that the node there does not run yet. */
    private static void reachable(final NodeConfiguration node, final Advice advice) throws IOException {
        if (node.options().usesUdp()) {
            advice.unchecked("ports: those of the other nodes, since the ring uses UDP");
            return;
        }
        for (final PeerAddress member : node.members()) {
            final Optional<InetAddress> host = HostNameCheck.resolve(member.host());
            if (host.isPresent() && !HostNameCheck.isOwn(host.get())) {
                connect(new InetSocketAddress(host.get(), member.port())).ifPresent(failure -> advice.warning(member
                    + " cannot be reached: " + failure + ". Its machine is off, or a firewall is in the way, so the nodes would not link.",
                    "Open ports " + member.port() + " and " + SNAPSHOT_PORT + " between all nodes. This shows the rules of a machine:",
                    "nft list ruleset"));
            }
        }
    }

    private static Optional<String> connect(final InetSocketAddress address) {
        try (Socket probe = new Socket()) {
            probe.connect(address, CONNECT_MS);
            return Optional.empty();
        } catch (final IOException e) {
            return Optional.of(String.valueOf(e.getMessage())).filter(message -> !message.contains("refused"));
        }
    }
}
