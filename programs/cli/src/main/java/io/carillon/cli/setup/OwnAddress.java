// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import io.carillon.setup.roster.RosterMessages.Place;
import io.carillon.setup.roster.Rosters;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The address at which the other members reach this machine. */
final class OwnAddress {
    private OwnAddress() {
    }

    /** The address from which this machine reaches the {@code cluster}, or else its only one. IPv6 counts only where there is no IPv4. */
    static String guess(final Optional<Place> cluster) throws IOException {
        if (cluster.isPresent()) {
            try (DatagramSocket route = new DatagramSocket()) {
                route.connect(new InetSocketAddress(cluster.get().getHost(), cluster.get().getPort())); // this sends nothing
                return NetUtil.toAddressString(route.getLocalAddress());
            } catch (final IOException e) {
                throw new IOException("this machine has no way to the cluster at " + Rosters.text(cluster.get()) + ": " + e.getMessage(),
                    e);
            }
        }
        final List<InetAddress> all = new ArrayList<>();
        for (final NetworkInterface card : NetworkInterface.networkInterfaces().toList()) {
            if (card.isUp()) {
                card.inetAddresses().filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress()).forEach(all::add);
            }
        }
        final boolean hasIpv4 = all.stream().anyMatch(Inet4Address.class::isInstance);
        final List<String> candidates = all.stream().filter(address -> !hasIpv4 || address instanceof Inet4Address)
            .map(NetUtil::toAddressString).sorted().toList();
        if (candidates.size() != 1) {
            throw new IOException("this machine has " + (candidates.isEmpty() ? "no address beyond loopback" : "the addresses "
                + String.join(", ", candidates)) + ". Name the one at which the other nodes reach it with --address");
        }
        return candidates.getFirst();
    }

    static Place checked(final String host, final int port) throws IOException {
        final Place place = Rosters.place(host, port);
        if (!Rosters.isUsable(place) || host.contains(":") && !NetUtil.isValidIpV6Address(host)) {
            throw new IOException("the address '" + host + "' must be a host name or an IP address alone, without a mask or a port. For"
                + " another port, use --options base_port=N");
        }
        final InetAddress address = new InetSocketAddress(host, port).getAddress();
        if (address == null || address.isLoopbackAddress() || address.isAnyLocalAddress()) {
            throw new IOException("the address " + host + (address == null ? " does not resolve" : " leads only to this machine")
                + ". Name one that 'hostname -I' prints with --address");
        }
        return place;
    }

    static boolean isIpv6(final Place place) throws IOException {
        return Stream.of(InetAddress.getAllByName(place.getHost())).noneMatch(Inet4Address.class::isInstance);
    }
}
