// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.unix.DomainSocketAddress;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** The PROXY protocol's header, by which a server learns the address of the endpoint's client. Servers take at most 256 bytes. */
public final class ProxyHeader {
    private static final byte[] SIGNATURE = {0x0D, 0x0A, 0x0D, 0x0A, 0x00, 0x0D, 0x0A, 0x51, 0x55, 0x49, 0x54, 0x0A};
    private static final int PROXY = 0x21;
    private static final int TCP_4 = 0x11;
    private static final int TCP_6 = 0x21;
    private static final int UNIX_STREAM = 0x31;
    private static final int PATH_LENGTH = 108;
    private static final byte[] ANY_4 = new byte[4];
    private static final byte[] ANY_6 = new byte[16];

    private ProxyHeader() {
    }

    /**
     * Version 2, in bytes. {@code client} is an {@link InetSocketAddress} or a {@link DomainSocketAddress}; {@code server}, where the
     * client connected to, counts only if it is of the same kind.
     */
    public static ByteBuf binary(final ByteBufAllocator allocator, final SocketAddress server, final SocketAddress client) {
        final ByteBuf header = allocator.buffer(SIGNATURE.length + 4 + 2 * PATH_LENGTH).writeBytes(SIGNATURE).writeByte(PROXY);
        if (client instanceof final InetSocketAddress from) {
            final byte[] source = from.getAddress().getAddress();
            final byte[] destination = destination(server, source.length);
            return header.writeByte(source.length == ANY_4.length ? TCP_4 : TCP_6).writeShort(2 * source.length + 4)
                .writeBytes(source).writeBytes(destination).writeShort(from.getPort()).writeShort(port(server));
        }
        return header.writeByte(UNIX_STREAM).writeShort(2 * PATH_LENGTH).writeBytes(path(client)).writeBytes(path(server));
    }

    /** Version 1, in text. It has no word for Unix sockets: the server then sees what connects to it. */
    public static ByteBuf text(final ByteBufAllocator allocator, final SocketAddress server, final SocketAddress client) {
        final String line;
        if (client instanceof final InetSocketAddress from) {
            final byte[] destination = destination(server, from.getAddress().getAddress().length);
            line = "PROXY " + (from.getAddress() instanceof Inet4Address ? "TCP4 " : "TCP6 ") + text(from.getAddress().getAddress()) + " "
                + text(destination) + " " + from.getPort() + " " + port(server) + "\r\n";
        } else {
            line = "PROXY UNKNOWN\r\n";
        }
        return allocator.buffer(line.length()).writeBytes(line.getBytes(StandardCharsets.US_ASCII));
    }

    /** Without a scope, which means nothing elsewhere. */
    private static String text(final byte[] address) {
        try {
            return InetAddress.getByAddress(address).getHostAddress();
        } catch (final java.net.UnknownHostException e) {
            throw new IllegalStateException("an address has another length than addresses have", e);
        }
    }

    private static byte[] destination(final SocketAddress server, final int length) {
        if (server instanceof final InetSocketAddress to && to.getAddress().getAddress().length == length) {
            return to.getAddress().getAddress();
        }
        return length == ANY_4.length ? ANY_4 : ANY_6;
    }

    private static int port(final SocketAddress server) {
        return server instanceof final InetSocketAddress to ? to.getPort() : 0;
    }

    private static byte[] path(final SocketAddress address) {
        final byte[] path = address instanceof final DomainSocketAddress at ? at.path().getBytes(StandardCharsets.UTF_8) : new byte[0];
        return Arrays.copyOf(path, PATH_LENGTH);
    }
}
