// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.address;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Sends an ARP announcement (RFC 5227), or an unsolicited neighbour advertisement (RFC 4861), through a packet socket. */
final class NeighbourAnnouncer {
    private static final int AF_PACKET = 17;
    private static final int SOCK_DGRAM_CLOEXEC_NONBLOCK = 2 | 0x8_0000 | 0x800;
    private static final short ARP = 0x0806;
    private static final short IPV4 = 0x0800;
    private static final short IPV6 = (short) 0x86DD;
    private static final byte ICMPV6 = 58;
    private static final byte[] BROADCAST = {-1, -1, -1, -1, -1, -1};
    private static final byte[] ALL_NODES_MAC = {0x33, 0x33, 0, 0, 0, 1};
    private static final byte[] ALL_NODES = InetAddress.ofLiteral("ff02::1").getAddress();
    private static final int ARP_LENGTH = 28;
    private static final int IPV6_HEADER_LENGTH = 40;
    private static final int ADVERTISEMENT_LENGTH = 32;
    private static final int SOCKADDR_LL_LENGTH = 20;
    private static final MethodHandle SOCKET = find("socket", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
    private static final MethodHandle SEND_TO =
        find("sendto", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT));

    /** Open as long as the process runs. With protocol 0 it receives nothing. */
    private final int socket;

    NeighbourAnnouncer() throws IOException {
        socket = (int) call(SOCKET, AF_PACKET, SOCK_DGRAM_CLOEXEC_NONBLOCK, 0);
        if (socket < 0) {
            throw new IOException("moving addresses need the capabilities CAP_NET_ADMIN and CAP_NET_RAW: start the service"
                + " carillon-address, or run this command as root");
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle find(final String name, final FunctionDescriptor type) {
        final Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type);
    }

    private static Object call(final MethodHandle function, final Object... arguments) {
        try {
            return function.invokeWithArguments(arguments);
        } catch (final Throwable e) {
            throw new IllegalStateException("a function of the C library cannot be called", e);
        }
    }

    /** Says on the interface with {@code index} that {@code address} is at {@code mac}. */
    void announce(final int index, final byte[] mac, final InetAddress address) throws IOException {
        final boolean isIpv4 = address instanceof Inet4Address;
        final byte[] packet = isIpv4 ? arp(mac, address.getAddress()) : advertisement(mac, address.getAddress());
        final byte[] to = ByteBuffer.allocate(SOCKADDR_LL_LENGTH).order(ByteOrder.nativeOrder()).putShort((short) AF_PACKET)
            .order(ByteOrder.BIG_ENDIAN).putShort(isIpv4 ? ARP : IPV6).order(ByteOrder.nativeOrder()).putInt(index).putShort((short) 0)
            .put((byte) 0).put((byte) mac.length).put(isIpv4 ? BROADCAST : ALL_NODES_MAC).array();
        try (Arena arena = Arena.ofConfined()) {
            if ((long) call(SEND_TO, socket, arena.allocateFrom(JAVA_BYTE, packet), (long) packet.length, 0,
                arena.allocateFrom(JAVA_BYTE, to), to.length) < 0) {
                throw new IOException("the interface takes no packets");
            }
        }
    }

    /** A request of the address for itself. */
    private static byte[] arp(final byte[] mac, final byte[] address) {
        final short ethernet = 1;
        final short request = 1;
        return ByteBuffer.allocate(ARP_LENGTH).putShort(ethernet).putShort(IPV4).put((byte) mac.length).put((byte) address.length)
            .putShort(request).put(mac).put(address).put(new byte[mac.length]).put(address).array();
    }

    private static byte[] advertisement(final byte[] mac, final byte[] address) {
        final int version = 6 << 28;
        final byte hopLimit = (byte) 255;
        final byte type = (byte) 136;
        final int overrides = 1 << 29;
        final byte targetMacOption = 2;
        final ByteBuffer packet = ByteBuffer.allocate(IPV6_HEADER_LENGTH + ADVERTISEMENT_LENGTH).putInt(version)
            .putShort((short) ADVERTISEMENT_LENGTH).put(ICMPV6).put(hopLimit).put(address).put(ALL_NODES)
            .put(type).put((byte) 0).putShort((short) 0).putInt(overrides).put(address).put(targetMacOption).put((byte) 1).put(mac);
        // The checksum covers the message, its length, its protocol, and the two addresses, which end the header.
        int sum = ADVERTISEMENT_LENGTH + ICMPV6;
        for (int at = IPV6_HEADER_LENGTH - 2 * address.length; at < packet.capacity(); at += Short.BYTES) {
            sum += Short.toUnsignedInt(packet.getShort(at));
        }
        while (sum > 0xFFFF) {
            sum = (sum & 0xFFFF) + (sum >>> Short.SIZE);
        }
        return packet.putShort(IPV6_HEADER_LENGTH + Short.BYTES, (short) ~sum).array();
    }
}
