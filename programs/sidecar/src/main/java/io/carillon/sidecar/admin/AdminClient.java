// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Asks a running sidecar at its admin socket. */
public final class AdminClient {
    /** For a request that takes its time: a new process has a minute to start. */
    public static final long SLOW_S = 90;
    /** More than a sidecar takes to say that its engine hangs. */
    private static final long PATIENCE_S = 10;

    private AdminClient() {
    }

    /** The document that answers {@code request}. Throws {@link IOException} that says what to look at when nobody answers. */
    public static String ask(final Path path, final String request) throws IOException {
        return ask(path, request, PATIENCE_S);
    }

    /** The same; waits {@code patienceS} seconds at most. */
    public static String ask(final Path path, final String request, final long patienceS) throws IOException {
        try (AdminSocket admin = AdminSocket.reach(path); SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
            ChannelDeadline _ = new ChannelDeadline(channel, patienceS)) {
            channel.connect(UnixDomainSocketAddress.of(admin.address()));
            channel.write(ByteBuffer.wrap((request + "\n").getBytes(StandardCharsets.UTF_8)));
            final ByteArrayOutputStream reply = new ByteArrayOutputStream();
            Channels.newInputStream(channel).transferTo(reply);
            if (reply.size() == 0) {
                throw new EOFException("it has closed the connection");
            }
            return reply.toString(StandardCharsets.UTF_8);
        } catch (final ClosedChannelException e) {
            throw new IOException("the sidecar at " + path + " has not answered for " + patienceS
                + " seconds: it hangs, or the machine is overloaded", e);
        } catch (final IOException e) {
            throw new IOException("no sidecar answers at " + path + " (" + e.getMessage()
                + "): is the server running, with this state directory?", e);
        }
    }
}
