// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.address;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.carillon.replicator.AddressQuestion;
import io.carillon.sidecar.admin.AdminSocket;
import io.carillon.sidecar.feed.FeedServer;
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
import java.util.ArrayList;
import java.util.List;

/** A connection to the sidecar's feed that never blocks, since leases end while a sidecar hangs. */
final class SidecarConnection implements AutoCloseable {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    /** So many questions fit into any socket's buffer. */
    private static final int OPEN_MAX = 64;
    private static final int READ_LENGTH = 16 << 10;

    private final SocketChannel channel;
    private final ByteBuffer input = ByteBuffer.allocate(READ_LENGTH);
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private int open;

    /** Connects to the node with the state directory {@code state}; {@code selector} wakes for answers. */
    SidecarConnection(final Path state, final Selector selector) throws IOException {
        channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        try (AdminSocket socket = AdminSocket.reach(state.resolve(FeedServer.NAME))) {
            channel.configureBlocking(false);
            if (!channel.connect(UnixDomainSocketAddress.of(socket.address()))) {
                throw new IOException("the sidecar is busy");
            }
            channel.register(selector, SelectionKey.OP_READ);
        } catch (final IOException e) {
            channel.close();
            throw e;
        }
    }

    /** Leaves the question out while the sidecar owes too many answers. */
    void ask(final AddressQuestion question) throws IOException {
        if (open == OPEN_MAX) {
            return;
        }
        open++;
        final ByteBuffer bytes = StandardCharsets.UTF_8.encode(MAPPER.createObjectNode().put("ask", question.number())
            .put("addresses", question.plan().code()).put("releasedAfter", question.releasedAfter()) + "\n");
        channel.write(bytes);
        if (bytes.hasRemaining()) {
            throw new IOException("the sidecar reads nothing");
        }
    }

    /** The answers that have arrived. Throws {@link IOException} once the sidecar has gone. */
    List<JsonNode> answers() throws IOException {
        final List<JsonNode> answers = new ArrayList<>();
        if (channel.read(input.clear()) < 0) {
            throw new EOFException("the sidecar has closed the connection");
        }
        for (int at = 0; at < input.position(); at++) {
            if (input.get(at) != '\n') {
                line.write(input.get(at));
                continue;
            }
            final JsonNode said = MAPPER.readTree(line.toByteArray());
            line.reset();
            if (said.has("answer")) {
                open--;
                answers.add(said);
            }
        }
        return answers;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
