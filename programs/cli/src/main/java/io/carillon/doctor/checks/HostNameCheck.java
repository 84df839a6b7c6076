// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.doctor.setup.NodeConfiguration;
import io.carillon.group.transport.PeerAddress;
import io.carillon.service.process.ShellWord;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.stream.Collectors;

/** The names of the nodes, and of their hosts. */
final class HostNameCheck implements Examination {
    @Override
    public String subject() {
        return "names";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) throws IOException {
        final NodeConfiguration node = machine.configuration();
        boolean hasRemoteMembers = false;
        for (final PeerAddress member : node.members()) {
            final Optional<InetAddress> found = resolve(member.host());
            if (found.isEmpty()) {
                advice.warning("wsrep_cluster_address names " + member.host() + ", which does not resolve. After a stop of all nodes, this"
                    + " node would not find that one.", "Correct the name, or add it to DNS or /etc/hosts. This must print an address:",
                    "getent hosts " + ShellWord.of(member.host()));
            }
            hasRemoteMembers |= found.isPresent() && !isOwn(found.get());
        }
        if (node.server().has("wsrep_node_address")) {
            ownAddress(PeerAddress.parse(node.server().text("wsrep_node_address", ""), 0).host(), hasRemoteMembers, advice);
        }
        if (hasRemoteMembers && resolve(node.listen().host()).filter(InetAddress::isLoopbackAddress).isPresent()) {
            advice.error("gmcast.listen_addr is " + node.listen() + ", which the nodes on other machines cannot reach.",
                "Remove the option, or write this into wsrep_provider_options:",
                "gmcast.listen_addr=tcp://0.0.0.0:" + node.listen().port());
        }
        machine.members().collect(Collectors.groupingBy(member -> member.path("name").asText(), Collectors.counting()))
            .forEach((name, count) -> {
                if (count > 1) {
                    advice.warning(count + " members are called " + name + ". A node that has lost its state is recognised by its name, and"
                        + " commands could not tell them apart.", "Give each node a name of its own in my.cnf:", "wsrep_node_name = NAME");
                }
            });
    }

    private static void ownAddress(final String host, final boolean hasRemoteMembers, final Advice advice) throws IOException {
        final Optional<InetAddress> own = resolve(host);
        final String remedy = "Write one of the addresses that 'hostname -I' prints into my.cnf:";
        if (own.isEmpty() || hasRemoteMembers && own.get().isLoopbackAddress()) {
            advice.error("wsrep_node_address is " + host + (own.isEmpty() ? ", which does not resolve" : ", which means this machine alone")
                + ". Other nodes could not send this node a snapshot.", remedy, "wsrep_node_address = ADDRESS");
        } else if (!isOwn(own.get())) {
            advice.warning("wsrep_node_address is " + host + ", which is no address of this machine. Unless NAT leads it here, this node's"
                + " snapshot would go to another machine.", remedy, "wsrep_node_address = ADDRESS");
        }
    }

    static Optional<InetAddress> resolve(final String host) {
        try {
            return Optional.of(InetAddress.getByName(host));
        } catch (final UnknownHostException unknown) {
            return Optional.empty();
        }
    }

    static boolean isOwn(final InetAddress address) throws IOException {
        return address.isLoopbackAddress() || address.isAnyLocalAddress() || NetworkInterface.getByInetAddress(address) != null;
    }
}
