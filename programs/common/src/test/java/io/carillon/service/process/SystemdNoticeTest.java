// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainDatagramPacket;
import io.netty.channel.unix.DomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** With a socket in the place of systemd's. */
@Timeout(60)
final class SystemdNoticeTest {
    @TempDir
    Path directory;

    @Test
    void isReceivedAtAFile() throws Exception {
        final String path = directory.resolve("notify").toString();
        assertEquals("READY=1", received(path, path));
    }

    @Test
    void isReceivedUnderANameWithoutAFile() throws Exception {
        final String name = "carillon-test-" + ProcessHandle.current().pid();
        assertEquals("READY=1", received('\0' + name, '@' + name));
    }

    private static String received(final String address, final String variable) throws Exception {
        final CompletableFuture<String> text = new CompletableFuture<>();
        final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        try {
            final Channel systemd = new Bootstrap().group(loops).channel(EpollDomainDatagramChannel.class)
                .handler(new SimpleChannelInboundHandler<DomainDatagramPacket>() {
                    @Override
                    protected void channelRead0(final ChannelHandlerContext context, final DomainDatagramPacket packet) {
                        text.complete(packet.content().toString(StandardCharsets.US_ASCII));
                    }
                }).bind(new DomainSocketAddress(address)).sync().channel();
            new SystemdNotice(loops.next(), variable).ready();
            final String said = text.get();
            systemd.close().sync();
            return said;
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }
}
