// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.endpoint.protocol.Damage;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The client's address comes from balancers that are known, whenever they say it, and never at the cost of a byte. */
class ClientAddressReaderTest {
    private static final InetSocketAddress BALANCER = new InetSocketAddress("192.0.2.1", 1000);
    private static final InetSocketAddress SERVER = new InetSocketAddress("192.0.2.2", 3306);
    private static final InetSocketAddress CLIENT_4 = new InetSocketAddress("198.51.100.7", 40_000);
    private static final InetSocketAddress CLIENT_6 = new InetSocketAddress("2001:db8::7", 40_001);
    private static final AddressRanges BALANCERS = AddressRanges.parse("192.0.2.0/24");
    /** The first of a client: length, number 1, content. Its length begins as a header of version 2 does. */
    private static final byte[] PACKET = packet(0x0D);
    private static final UnpooledByteBufAllocator ALLOCATOR = UnpooledByteBufAllocator.DEFAULT;

    private static byte[] packet(final int length) {
        final byte[] packet = new byte[4 + length];
        Arrays.fill(packet, (byte) 0x0A);
        packet[0] = (byte) length;
        packet[1] = 0;
        packet[2] = 0;
        packet[3] = 1;
        return packet;
    }

    /** A client's connection, and what its session is told. */
    private static final class Client {
        final List<InetSocketAddress> begun = new ArrayList<>();
        final List<InetSocketAddress> corrected = new ArrayList<>();
        final ByteArrayOutputStream received = new ByteArrayOutputStream();
        final EmbeddedChannel channel;

        Client(final AddressRanges balancers) {
            channel = new EmbeddedChannel() {
                @Override
                protected SocketAddress remoteAddress0() {
                    return BALANCER;
                }
            };
            channel.freezeTime(); // before the first moment counts
            channel.pipeline().addLast(new ClientAddressReader(balancers, (client, address) -> {
                begun.add(address);
                client.pipeline().addLast(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelRead(final ChannelHandlerContext context, final Object bytes) {
                        received.writeBytes(ByteBufUtil.getBytes((ByteBuf) bytes));
                        ((ByteBuf) bytes).release();
                    }

                    @Override
                    public void userEventTriggered(final ChannelHandlerContext context, final Object event) {
                        corrected.add(((ClientAddressReader.Correction) event).client());
                    }
                });
            }));
            channel.pipeline().fireChannelActive();
        }

        void send(final byte[] bytes) {
            channel.writeInbound(Unpooled.copiedBuffer(bytes));
        }

        void pass(final long ms) {
            channel.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
            channel.runScheduledPendingTasks();
        }
    }

    private static byte[] bytes(final ByteBuf header) {
        final byte[] bytes = ByteBufUtil.getBytes(header);
        header.release();
        return bytes;
    }

    /** Header, and the client that it names. */
    record Said(byte[] header, InetSocketAddress client) {
    }

    static Stream<Said> headers() {
        return Stream.of(new Said(bytes(ProxyHeader.text(ALLOCATOR, SERVER, CLIENT_4)), CLIENT_4),
            new Said(bytes(ProxyHeader.text(ALLOCATOR, SERVER, CLIENT_6)), CLIENT_6),
            new Said(bytes(ProxyHeader.binary(ALLOCATOR, SERVER, CLIENT_4)), CLIENT_4),
            new Said(bytes(ProxyHeader.binary(ALLOCATOR, SERVER, CLIENT_6)), CLIENT_6),
            new Said("PROXY UNKNOWN\r\n".getBytes(StandardCharsets.US_ASCII), BALANCER),
            new Said(bytes(ProxyHeader.binary(ALLOCATOR, SERVER, new DomainSocketAddress("/run/client"))), BALANCER),
            new Said(local(), BALANCER));
    }

    /** As a balancer says when it only looks whether the port is open. */
    private static byte[] local() {
        final byte[] header = bytes(ProxyHeader.binary(ALLOCATOR, SERVER, CLIENT_4));
        header[12] = 0x20;
        return header;
    }

    private static byte[] join(final byte[] first, final byte[] second) {
        final byte[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }

    @ParameterizedTest
    @MethodSource("headers")
    void aHeaderIsReadWhereverItIsSplit(final Said said) {
        final byte[] all = join(said.header, PACKET);
        for (int at = 1; at <= all.length; at++) {
            final Client client = new Client(BALANCERS);
            client.send(Arrays.copyOf(all, at));
            client.pass(60);
            client.send(Arrays.copyOfRange(all, at, all.length));
            assertEquals(List.of(said.client), client.begun, "split at " + at);
            assertArrayEquals(PACKET, client.received.toByteArray(), "split at " + at);
        }
    }

    @ParameterizedTest
    @MethodSource("headers")
    void aHeaderBehindTheGreetingCorrectsTheAddress(final Said said) {
        final byte[] all = join(said.header, PACKET);
        for (int at = 0; at <= all.length; at++) {
            final Client client = new Client(BALANCERS);
            client.pass(49);
            assertEquals(List.of(), client.begun);
            client.pass(2);
            assertEquals(List.of(BALANCER), client.begun);
            client.send(Arrays.copyOf(all, at));
            client.send(Arrays.copyOfRange(all, at, all.length));
            assertEquals(said.client.equals(BALANCER) ? List.of() : List.of(said.client), client.corrected, "split at " + at);
            assertArrayEquals(PACKET, client.received.toByteArray(), "split at " + at);
            assertEquals(1, client.begun.size());
        }
    }

    /** A session begins at most once, and gets nothing but the end of what was sent. */
    @ParameterizedTest
    @MethodSource("headers")
    void damagedHeadersAreTakenOrRefused(final Said said) {
        final Random random = new Random(1);
        for (int round = 0; round < 500; round++) {
            final byte[] all = join(Damage.of(said.header, random), PACKET);
            final String sent = HexFormat.of().formatHex(all);
            final Client client = new Client(BALANCERS);
            Damage.cut(all, random, piece -> {
                if (client.channel.isOpen()) {
                    client.send(piece);
                }
            });
            client.pass(60);
            client.pass(5000);
            assertEquals(client.channel.isOpen() ? 1 : 0, client.begun.size(), sent);
            assertTrue(sent.endsWith(HexFormat.of().formatHex(client.received.toByteArray())), sent);
            client.channel.finishAndReleaseAll();
        }
    }

    @Test
    void aClientWithoutAHeaderLosesNothing() {
        for (int at = 0; at <= PACKET.length; at++) {
            final Client client = new Client(BALANCERS);
            client.pass(60);
            client.send(Arrays.copyOf(PACKET, at));
            client.send(Arrays.copyOfRange(PACKET, at, PACKET.length));
            assertArrayEquals(PACKET, client.received.toByteArray(), "split at " + at);
            assertEquals(List.of(), client.corrected);
            assertNull(client.channel.pipeline().get(ClientAddressReader.class));
        }
    }

    @Test
    void othersBeginAtOnceAndTheirHeadersAreRefused() {
        final Client client = new Client(AddressRanges.parse("192.0.2.2"));
        assertEquals(List.of(BALANCER), client.begun);
        client.send(bytes(ProxyHeader.text(ALLOCATOR, SERVER, CLIENT_4)));
        assertFalse(client.channel.isOpen());
        assertEquals(0, client.received.size());
    }

    @Test
    void aHeaderWithoutAnEndIsGivenUp() {
        final Client client = new Client(BALANCERS);
        client.send("PROXY TCP4".getBytes(StandardCharsets.US_ASCII));
        client.pass(60);
        assertTrue(client.channel.isOpen());
        client.pass(5000);
        assertFalse(client.channel.isOpen());
        assertEquals(List.of(), client.begun);
    }

    @Test
    void aDamagedHeaderEndsTheConnection() {
        final Client client = new Client(BALANCERS);
        client.send("PROXY TCP4 nowhere 192.0.2.2 1 2\r\n".getBytes(StandardCharsets.US_ASCII));
        assertFalse(client.channel.isOpen());
        assertEquals(List.of(), client.begun);
    }
}
