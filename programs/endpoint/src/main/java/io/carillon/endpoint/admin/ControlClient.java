// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Asks a running endpoint at its admin socket. */
public final class ControlClient {
    /** The socket's name in the state directory of the node. */
    public static final String SOCKET = "endpoint-admin.sock";
    private static final long PATIENCE_S = 10;
    private static final int READ_LENGTH = 16 << 10;

    private final Path socket;

    /** {@code directory} is the node's state directory. */
    public ControlClient(final Path directory) {
        socket = directory.resolve(SOCKET);
    }

    /** How the endpoint is; the fields of {@link EndpointStatus}. */
    public JsonNode status() throws IOException {
        return ask(ControlRequests.STATUS);
    }

    /** Its clients; the fields of {@link io.carillon.endpoint.session.SessionStatus}. */
    public JsonNode sessions() throws IOException {
        return ask(ControlRequests.SESSIONS);
    }

    /** As {@link EndpointControl#drain}; a sentence in the field {@code said}. */
    public JsonNode drain() throws IOException {
        return ask(ControlRequests.DRAIN);
    }

    /** As {@link EndpointControl#kill}, with a sentence as above. Throws {@link IOException} where there is no such session. */
    public JsonNode kill(final String id) throws IOException {
        return ask(ControlRequests.KILL + id);
    }

    /** Throws {@link IOException} that says what to look at when nobody answers, and with the endpoint's words where it refuses. */
    private JsonNode ask(final String request) throws IOException {
        final JsonNode answer = new ObjectMapper().readTree(exchange(request + '\n'));
        if (answer.has(ControlRequests.ERROR)) {
            throw new IOException(answer.path(ControlRequests.ERROR).asText());
        }
        return answer;
    }

    private byte[] exchange(final String request) throws IOException {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX); Selector selector = Selector.open()) {
            channel.connect(UnixDomainSocketAddress.of(socket));
            channel.write(ByteBuffer.wrap(request.getBytes(StandardCharsets.UTF_8))); // fits into any socket's buffer
            channel.configureBlocking(false);
            channel.register(selector, SelectionKey.OP_READ);
            final ByteArrayOutputStream answer = new ByteArrayOutputStream();
            final ByteBuffer read = ByteBuffer.allocate(READ_LENGTH);
            final long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_S);
            while (channel.read(read.clear()) >= 0) {
                answer.write(read.array(), 0, read.position());
                final long leftMs = TimeUnit.NANOSECONDS.toMillis(endNs - System.nanoTime());
                if (leftMs <= 0) {
                    throw new IOException("it has not answered for " + PATIENCE_S + " seconds");
                }
                selector.select(leftMs);
                selector.selectedKeys().clear();
            }
            if (answer.size() == 0) {
                throw new EOFException("it has closed the connection");
            }
            return answer.toByteArray();
        } catch (final IOException e) {
            throw new IOException("no endpoint answers at " + socket + " (" + e.getMessage() + "): does it run, for this node?", e);
        }
    }
}
