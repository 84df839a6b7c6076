// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.address;

import io.carillon.service.process.Programs;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.math.BigInteger;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One moving address on a network interface of this machine, set by iproute2. The address always has a short lifetime, so the kernel
 * removes it if this process hangs or is killed.
 */
final class DeviceAddress {
    private static final Logger LOG = LoggerFactory.getLogger(DeviceAddress.class);
    /** The kernel counts whole seconds, and may be 1.25 s late. */
    private static final String LIFETIME_S = "2";
    private static final int MAC_LENGTH = 6;

    private final InetAddress address;
    private final String text;
    private final String device;
    private final int index;
    private final byte[] mac;

    private record Result(boolean hasFailed, String said) {
    }

    private DeviceAddress(final InetAddress address, final NetworkInterface device, final byte[] mac) {
        this.address = address;
        text = NetUtil.toAddressString(address);
        this.device = device.getName();
        index = device.getIndex();
        this.mac = mac;
    }

    /** On the interface {@code named}, or else on the one with the address's subnet. Throws {@link IOException} for the operator. */
    static DeviceAddress of(final InetAddress address, final @Nullable String named) throws IOException {
        final String text = NetUtil.toAddressString(address);
        if (NetworkInterface.networkInterfaces().flatMap(each -> subnetsWith(each, address))
            .anyMatch(own -> own.getAddress().equals(address))) {
            throw new IOException(text + " is an address of this machine, or of keepalived: name a spare address, or stop what sets it");
        }
        final NetworkInterface device = named != null ? NetworkInterface.getByName(named)
            : NetworkInterface.networkInterfaces().filter(each -> subnetsWith(each, address).findAny().isPresent()).findFirst()
                .orElse(null);
        if (device == null) {
            throw new IOException(named != null ? "interface = " + named + ": this machine has no such interface, or it has no address"
                : "no interface of this machine has the subnet of " + text + ": correct the address, or set interface");
        }
        final byte[] mac = device.getHardwareAddress();
        if (mac == null || mac.length != MAC_LENGTH) {
            throw new IOException(device.getName() + " is no Ethernet interface, so " + text + " could not be announced there");
        }
        return new DeviceAddress(address, device, mac);
    }

    /** Moving addresses are added as single hosts, and are no subnets. */
    private static Stream<InterfaceAddress> subnetsWith(final NetworkInterface device, final InetAddress address) {
        final int bits = address.getAddress().length * Byte.SIZE;
        return device.getInterfaceAddresses().stream()
            .filter(own -> own.getAddress().getClass() == address.getClass() && own.getNetworkPrefixLength() < bits
                && new BigInteger(1, own.getAddress().getAddress()).xor(new BigInteger(1, address.getAddress()))
                    .shiftRight(bits - own.getNetworkPrefixLength()).signum() == 0);
    }

    private String withPrefix() {
        return text + (address instanceof Inet4Address ? "/32" : "/128");
    }

    /** Adds the address, or renews its lifetime. It is never preferred, so the machine's own connections do not come from it. */
    void add() throws IOException {
        final List<String> command = new ArrayList<>(List.of("ip", "address", "replace", withPrefix(), "dev", device, "valid_lft",
            LIFETIME_S, "preferred_lft", "0", "noprefixroute"));
        if (address instanceof Inet6Address) {
            command.add("nodad"); // the check for duplicates takes a second, and a former holder that hangs would fail it
        }
        final Result result = run(command);
        if (result.hasFailed) {
            throw new IOException(text + " cannot be added to " + device + ": " + result.said);
        }
    }

    /** It is no failure if the kernel has removed the address already. */
    void remove() throws IOException {
        final Result result = run(List.of("ip", "address", "delete", withPrefix(), "dev", device));
        if (result.hasFailed && NetworkInterface.getByInetAddress(address) != null) {
            throw new IOException(text + " cannot be removed from " + device + ": " + result.said);
        }
    }

    /** Resets the clients' connections, so that clients do not wait for answers, and the server rolls their transactions back. */
    void disconnectClients() throws IOException {
        final String source = address instanceof Inet4Address ? text : "[" + text + "]";
        final Result reset = run(List.of("ss", "--kill", "--tcp", "--numeric", "--no-header", "src", source));
        // Where the kernel cannot close sockets, ss succeeds without a word.
        if (!run(List.of("ss", "--tcp", "--numeric", "--no-header", "state", "established", "src", source)).said.isEmpty()) {
            LOG.info("Connections to {} stay open until they time out: {}", text,
                reset.hasFailed ? reset.said : "'ss --kill' has not closed them, which needs a kernel with CONFIG_INET_DIAG_DESTROY");
        }
    }

    /** Tells the neighbours that the address is here. */
    void announce(final NeighbourAnnouncer announcer) throws IOException {
        announcer.announce(index, mac, address);
    }

    private static Result run(final List<String> command) throws IOException {
        final Programs.Result result = Programs.run(new ProcessBuilder(command).redirectErrorStream(true), Programs.SHORT_DEADLINE);
        return new Result(result.status() != 0, result.output().strip());
    }

    @Override
    public String toString() {
        return text;
    }
}
