// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.trust;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.setup.roster.Applicant;
import io.carillon.setup.roster.Gossip;
import io.carillon.setup.roster.JoinToken;
import io.carillon.setup.roster.RosterMember;
import io.carillon.setup.roster.RosterMessages.Application;
import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.setup.roster.RosterMessages.Place;
import io.carillon.setup.roster.RosterMessages.Reply;
import io.carillon.setup.roster.RosterMessages.Role;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import io.carillon.setup.roster.RosterMessages.Welcome;
import io.carillon.setup.roster.Rosters;
import io.carillon.setup.roster.Signatures;
import io.carillon.setup.roster.Sponsor;
import io.carillon.setup.roster.TokenMaker;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Calls with real keys, files and sockets, and the limits for strangers. */
@Timeout(120)
final class RosterListenerTest {
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<Socket> sockets = new ArrayList<>();
    @TempDir
    private Path home;
    private TrustDirectory n1;
    private Place place;

    private TrustDirectory directory(final String name) throws IOException {
        return new TrustDirectory(Files.createDirectories(home.resolve(name)));
    }

    private void listen(final int patienceS) throws IOException {
        n1 = directory("n1");
        final RosterListener listener = new RosterListener(n1, new Sponsor(n1.member(), server -> Welcome.getDefaultInstance()),
            Duration.ofSeconds(patienceS));
        final Channel bound = new ServerBootstrap().group(loop).channel(NioServerSocketChannel.class)
            .childHandler(new ChannelInitializer<Channel>() {
                @Override
                protected void initChannel(final Channel channel) {
                    channel.pipeline().addLast(new SimpleChannelInboundHandler<ByteBuf>() {
                        @Override
                        protected void channelRead0(final ChannelHandlerContext context, final ByteBuf preface) {
                            context.pipeline().remove(this);
                            listener.accept(channel);
                        }
                    });
                }
            }).bind("127.0.0.1", 0).syncUninterruptibly().channel();
        place = Rosters.place("127.0.0.1", ((InetSocketAddress) bound.localAddress()).getPort());
        n1.member().found("shop", RosterEntry.newBuilder().setName("n1").setRole(Role.NODE).setPlace(place).build(),
            RosterMember.USUAL_LIFETIME, List.of());
    }

    @AfterEach
    void close() throws IOException {
        for (final Socket socket : sockets) {
            socket.close();
        }
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    private Socket greeted() throws Exception {
        sockets.add(new Socket());
        final Socket socket = RosterClient.open(sockets.getLast(), n1.member().newRecord(), place);
        assertEquals(Reply.getDefaultInstance(), RosterClient.readReply(socket));
        return socket;
    }

    private TrustDirectory enrolEndpoint() throws IOException {
        final TrustDirectory n2 = directory("n2");
        new Applicant(n2.member(), JoinToken.parse(new TokenMaker(n1.member()).make(Role.ENDPOINT, 1, Duration.ofHours(1)).text()))
            .enrol(Application.newBuilder().setName("n2").setPlace(place).build());
        return n2;
    }

    private String whyRefused(final MemberRecord peer, final Role role) {
        return assertThrows(CertificateException.class,
            () -> new RosterTrust(n1, role).checkClientTrusted(X509Signatures.linkKey(peer).chain(), "EC")).getMessage();
    }

    @Test
    @Tag("full")
    void aCertificateCountsOnlyInItsRoleAndUntilItExpiresOrIsRotatedOrRemoved() throws Exception {
        listen(60);
        final TrustDirectory n2 = enrolEndpoint();
        final MemberRecord first = n2.read();
        assertTrue(whyRefused(first, Role.NODE).contains("has the role endpoint"));
        assertTrue(whyRefused(first.toBuilder().setLink(first.getServer()).build(), Role.ENDPOINT).contains("not one for links"));
        final Signatures signatures = new X509Signatures();
        assertTrue(whyRefused(first.toBuilder().setLink(signatures.linkCertificate(first.getAuthorities(0), 1_000_000_000_000L)).build(),
            Role.ENDPOINT).contains("expired"));
        assertTrue(whyRefused(first.toBuilder().setLink(signatures.linkCertificate(signatures.nextAuthority(first.getId()),
            first.getLink().getExpiresMs())).build(), Role.ENDPOINT).contains("not signed by the CA"));
        n1.updateRoster(Rosters::rotating);
        while (!Rosters.behindInRotation(n1.roster()).isEmpty()) {
            new Gossip(n2.member()).at(place);
            new RosterTrust(n1, Role.ENDPOINT).checkClientTrusted(X509Signatures.linkKey(n2.read()).chain(), "EC");
        }
        assertTrue(whyRefused(first, Role.ENDPOINT).contains("missed a rotation"));
        directory("n1").updateRoster(roster -> Rosters.withoutName(roster, "n2")); // as another process does it
        assertTrue(whyRefused(n2.read(), Role.ENDPOINT).contains("n2 was removed"));
    }

    @Test
    void oversizedAndMalformedRequestsAreRefusedWithTheReason() throws Exception {
        listen(60);
        for (final int length : List.of(RosterListener.STRANGER_BYTES_MAX + 1, -1)) {
            final Socket socket = greeted();
            socket.getOutputStream().write(ByteBuffer.allocate(Integer.BYTES).putInt(length).array());
            assertTrue(RosterClient.readReply(socket).getReason().endsWith("the limit is " + RosterListener.STRANGER_BYTES_MAX));
        }
        final Socket socket = greeted();
        socket.getOutputStream().write(RosterClient.framed(new byte[RosterListener.STRANGER_BYTES_MAX]));
        assertEquals("the request is malformed", RosterClient.readReply(socket).getReason());
    }

    @Test
    void anEndlessStreamIsCutOff() throws Exception {
        listen(60);
        final OutputStream out = greeted().getOutputStream();
        assertThrows(IOException.class, () -> {
            for (int megabytes = 0; megabytes < 100; megabytes++) {
                out.write(new byte[1 << 20]);
            }
        });
    }

    @Test
    @Tag("full")
    void aRequestThatNeverEndsIsRefusedInTime() throws Exception {
        listen(5);
        final Socket socket = greeted();
        socket.getOutputStream().write(new byte[] {0, 0, 1, 0, 7});
        assertTrue(RosterClient.readReply(socket).getReason().contains("within 5 seconds"));
    }

    @Test
    void idleCallersKeepNobodyOut() throws Exception {
        listen(60);
        final Socket oldest = greeted();
        for (int nth = 0; nth < 3 * RosterListener.CALLS_MAX; nth++) {
            sockets.add(new Socket(place.getHost(), place.getPort()));
            sockets.getLast().getOutputStream().write(RosterClient.PREFACE.getBytes(StandardCharsets.US_ASCII));
            assertEquals(RosterClient.GO_AHEAD, sockets.getLast().getInputStream().read());
        }
        assertTrue(RosterClient.readReply(oldest).getReason().contains("calls are open"));
        assertEquals(2, enrolEndpoint().roster().getMembersCount());
    }

    @Test
    void filesArePrivateAndADamagedRecordIsNamed() throws IOException {
        listen(60);
        try (Stream<Path> files = Files.list(n1.path())) {
            for (final Path file : files.toList()) {
                assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
            }
        }
        Files.write(n1.path().resolve("member"), new byte[1], StandardOpenOption.APPEND);
        assertTrue(assertThrows(IOException.class, directory("n1")::read).getMessage().contains("is damaged"));
    }
}
