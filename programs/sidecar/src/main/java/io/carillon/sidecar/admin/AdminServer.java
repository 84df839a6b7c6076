// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

import io.carillon.mysql.ipc.UnixSocketFile;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the command line on a Unix socket: one line with a request, one JSON document back. On threads of its own, so that it works, and
 * says so, when the engine hangs. No request waits for another one until there are {@value #REQUESTS_MAX}; a client that says nothing, or
 * does not take its answer, is dropped after {@value #PATIENCE_S} seconds.
 *
 * <p><b>Threading:</b> any thread.
 */
public final class AdminServer implements AutoCloseable {
    /** Bytes of a request with the end of its line; the rest of a longer one is not read. */
    public static final int REQUEST_LENGTH_MAX = 16 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);
    /** How many are answered at a time; others wait until one of these is. */
    static final int REQUESTS_MAX = 8;
    private static final long PATIENCE_S = 3;

    private final Path path;
    private final AdminSocket socket;
    private final ServerSocketChannel channel;
    private final Function<String, String> answer;
    private final Consumer<String> answered;

    private AdminServer(final Path path, final AdminSocket socket, final ServerSocketChannel channel,
        final Function<String, String> answer, final Consumer<String> answered) {
        this.path = path;
        this.socket = socket;
        this.channel = channel;
        this.answer = answer;
        this.answered = answered;
    }

    /**
     * Listens, in place of a process that left its socket there, and answers each request with what {@code answer} makes of it, on several
     * threads.
     */
    public static AdminServer start(final Path path, final Function<String, String> answer) throws IOException {
        return start(path, answer, request -> { });
    }

    /** The same; {@code answered} is told each request whose answer has gone out, or whose client no longer waits for it. */
    public static AdminServer start(final Path path, final Function<String, String> answer,
        final Consumer<String> answered) throws IOException {
        final AdminSocket socket = AdminSocket.reach(path);
        final ServerSocketChannel channel;
        try {
            channel = UnixSocketFile.bind(socket.address(), temporary -> {
                final ServerSocketChannel bound = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
                return bound.bind(UnixDomainSocketAddress.of(temporary));
            });
        } catch (final IOException e) {
            socket.close();
            throw e;
        }
        final AdminServer server = new AdminServer(path, socket, channel, answer, answered);
        for (int nth = 1; nth <= REQUESTS_MAX; nth++) {
            final Thread thread = new Thread(server::serve, "carillon-admin-" + nth);
            thread.setDaemon(true);
            thread.start();
        }
        return server;
    }

    private void serve() {
        while (channel.isOpen()) {
            try (SocketChannel client = channel.accept()) {
                answer(client);
            } catch (final IOException e) {
                LOG.debug("a client of the admin socket {} went away, or that was closed: {}", path, e.toString());
            }
        }
    }

    private void answer(final SocketChannel client) throws IOException {
        final String request = read(client);
        try {
            write(client, answer.apply(request) + "\n");
        } finally {
            answered.accept(request);
        }
    }

    private static String read(final SocketChannel client) throws IOException {
        final ByteBuffer request = ByteBuffer.allocate(REQUEST_LENGTH_MAX);
        try (ChannelDeadline _ = new ChannelDeadline(client, PATIENCE_S)) {
            while (request.hasRemaining() && (request.position() == 0 || request.get(request.position() - 1) != '\n')) {
                if (client.read(request) < 0) {
                    break;
                }
            }
        }
        return new String(request.array(), 0, request.position(), StandardCharsets.UTF_8).trim();
    }

    private static void write(final SocketChannel client, final String document) throws IOException {
        final ByteBuffer reply = ByteBuffer.wrap(document.getBytes(StandardCharsets.UTF_8));
        try (ChannelDeadline _ = new ChannelDeadline(client, PATIENCE_S)) {
            while (reply.hasRemaining()) {
                client.write(reply);
            }
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (final IOException e) {
            LOG.warn("closing the admin socket {}: {}", path, e.getMessage());
        }
        UnixSocketFile.remove(path);
        socket.close();
    }
}
