// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.NodeState;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** A server's Unix socket that the test serves, an endpoint beside it, and links to it from another endpoint. */
final class LinkBed implements AutoCloseable {
    /** How links reach the server. */
    enum Way { LOCAL, CLEAR, TLS }

    /** A link and what came over it. */
    record Opened(ServerLink link, ReceivingHandler received, EventLoop loop) {
        /** Writes on the link's loop. */
        void write(final byte[] bytes) {
            loop.execute(() -> {
                link.write(Unpooled.wrappedBuffer(bytes));
                link.flush();
            });
        }

        void write(final String text) {
            write(text.getBytes(StandardCharsets.UTF_8));
        }
    }

    final ScriptedCluster cluster = new ScriptedCluster();
    /** One thread for both ends: neither can stand still while the other counts its silence, nor close while the other writes. */
    final MultiThreadIoEventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    final Path socket;
    final Path feed;
    final LocalServer server;
    private final Path directory;
    private final ServerSocketChannel listener;

    LinkBed(final Path directory) throws IOException {
        this.directory = directory;
        socket = directory.resolve("server.sock");
        feed = directory.resolve("endpoint.sock");
        server = new LocalServer(socket, feed, cluster, LocalServer.RELEASE_MS, TimeUnit.MINUTES.toNanos(1));
        listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket), 1);
    }

    static X509Bundle authority(final String name) throws Exception {
        return new CertificateBuilder().subject("CN=" + name).ecp256().setIsCertificateAuthority(true).buildSelfSigned();
    }

    /** Certificates of a member called {@code name}, signed by {@code own}, which trusts {@code trusted}. */
    PeerTls certificates(final String name, final X509Bundle own, final X509Bundle trusted) throws Exception {
        final X509Bundle member = new CertificateBuilder().subject("CN=" + name).ecp256().buildIssuedBy(own);
        return new FilePeerTls(Files.writeString(directory.resolve(name + ".cert.pem"), member.getCertificatePathPEM()),
            Files.writeString(directory.resolve(name + ".key.pem"), member.getPrivateKeyPEM()),
            Files.writeString(directory.resolve(name + ".ca.pem"), trusted.getCertificatePEM()), null, loops);
    }

    static InetSocketAddress loopback() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }

    static ClusterMember member(final boolean isSelf, final String endpoint) {
        return new ClusterMember("id", new UUID(1, 2), "node2", "", 0, 1, NodeState.SYNCED, "Synced", isSelf, endpoint, false);
    }

    static String text(final InetSocketAddress address) {
        return address.getAddress().getHostAddress() + ":" + address.getPort();
    }

    /** Opens a link; the handler knows it before the first byte. */
    Opened open(final MemberLinks links, final ClusterMember member) throws InterruptedException, ExecutionException {
        final ReceivingHandler received = new ReceivingHandler();
        final EventLoop loop = loops.next();
        final ServerLink link = links.open(member, Vouching.NONE, loop, received).get();
        return new Opened(link, received, loop);
    }

    /** Opens a link to the server here by {@code way}. */
    Opened open(final Way way, final PeerStream.Limits limits) throws Exception {
        if (way == Way.LOCAL) {
            return open(new MemberLinks(server, null, limits), member(true, ""));
        }
        final X509Bundle authority = authority("authority");
        final PeerTls there = way == Way.TLS ? certificates("there", authority, authority) : null;
        final PeerTls here = way == Way.TLS ? certificates("here", authority, authority) : null;
        final PeerServer peers = new PeerServer(loopback(), server, there, loops, limits);
        return open(new MemberLinks(server, here, limits), member(false, text(peers.address())));
    }

    /** The server's end of the next connection. */
    SocketChannel accept() throws IOException {
        return listener.accept();
    }

    static String read(final SocketChannel from, final int length) throws IOException {
        final ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining() && from.read(bytes) >= 0) {
            Thread.onSpinWait();
        }
        return new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8);
    }

    static void write(final SocketChannel to, final String text) throws IOException {
        final ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
        while (bytes.hasRemaining()) {
            to.write(bytes);
        }
    }

    /** The server's socket is gone, as when it ended. */
    void stopServer() throws IOException {
        listener.close();
        Files.delete(socket);
    }

    @Override
    public void close() throws IOException {
        listener.close();
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
