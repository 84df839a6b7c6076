// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** What servers are told is what Netty's reader of the protocol understands. */
class ProxyHeaderTest {
    private static final int SERVERS_MAX = 256;
    private static final UnpooledByteBufAllocator ALLOCATOR = UnpooledByteBufAllocator.DEFAULT;
    private static final DomainSocketAddress SOCKET = new DomainSocketAddress("/run/mysqld/mysqld.sock");

    private static String read(final ByteBuf header) {
        assertTrue(header.readableBytes() <= SERVERS_MAX, "servers take no more");
        final EmbeddedChannel channel = new EmbeddedChannel(new HAProxyMessageDecoder());
        channel.writeInbound(header);
        final HAProxyMessage message = channel.readInbound();
        final String text = message.proxiedProtocol() + " " + message.sourceAddress() + " " + message.sourcePort() + " "
            + message.destinationAddress() + " " + message.destinationPort();
        message.release();
        return text;
    }

    @Test
    void addressesOfBothKindsAreNamed() {
        final InetSocketAddress client4 = new InetSocketAddress("198.51.100.7", 40_000);
        final InetSocketAddress client6 = new InetSocketAddress("2001:db8::7", 65_535);
        final InetSocketAddress server4 = new InetSocketAddress("192.0.2.2", 3306);
        assertEquals("TCP4 198.51.100.7 40000 192.0.2.2 3306", read(ProxyHeader.binary(ALLOCATOR, server4, client4)));
        assertEquals("TCP4 198.51.100.7 40000 192.0.2.2 3306", read(ProxyHeader.text(ALLOCATOR, server4, client4)));
        assertEquals("TCP6 2001:db8:0:0:0:0:0:7 65535 0:0:0:0:0:0:0:0 3306", read(ProxyHeader.binary(ALLOCATOR, server4, client6)));
        assertEquals("TCP6 2001:db8:0:0:0:0:0:7 65535 0:0:0:0:0:0:0:0 3306", read(ProxyHeader.text(ALLOCATOR, server4, client6)));
        assertEquals("TCP4 198.51.100.7 40000 0.0.0.0 0", read(ProxyHeader.binary(ALLOCATOR, SOCKET, client4)));
    }

    @Test
    void aClientByAUnixSocketIsOne() {
        final ByteBuf header = ProxyHeader.binary(ALLOCATOR, SOCKET, new DomainSocketAddress("/run/client"));
        assertEquals(HAProxyProxiedProtocol.UNIX_STREAM + " /run/client 0 /run/mysqld/mysqld.sock 0", read(header));
        final ByteBuf text = ProxyHeader.text(ALLOCATOR, SOCKET, SOCKET);
        assertEquals("PROXY UNKNOWN\r\n", text.toString(StandardCharsets.US_ASCII));
        text.release();
    }
}
