// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** A sidecar that tells endpoints what the test says. */
final class ScriptedSidecar implements AutoCloseable {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    /** Questions about write sets, which the test answers. */
    final BlockingQueue<JsonNode> asked = new LinkedBlockingQueue<>();
    private final Path socket;
    private final ServerSocketChannel listener;
    private final List<SocketChannel> endpoints = new ArrayList<>();
    private String view = "";
    private volatile boolean hangs;

    ScriptedSidecar(final Path directory) throws IOException {
        Files.createDirectories(directory);
        socket = ClusterFeed.socket(directory);
        listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
        Thread.ofVirtual().start(this::accept);
    }

    /** A line that says that {@code self} of {@code members} is in this view; a member's id is its name, too. */
    static String view(final int number, final boolean isPrimary, final String self, final String writer, final String... members) {
        final List<String> all = new ArrayList<>();
        for (final String member : members) {
            all.add("{\"id\":\"" + member + "\",\"session\":\"00000000-0000-0000-0000-00000000000" + member + "\",\"name\":\"" + member
                + "\",\"state\":\"SYNCED\",\"self\":" + member.equals(self) + ",\"endpoint\":\"" + member + ":4569\"}");
        }
        return "{\"view\":{\"history\":\"00000000-0000-0000-0000-000000000001\",\"number\":" + number + ",\"primary\":" + isPrimary
            + ",\"writer\":\"" + writer + "\",\"members\":[" + String.join(",", all) + "]},\"trouble\":null}";
    }

    private void accept() {
        try {
            while (true) {
                final SocketChannel endpoint = listener.accept();
                synchronized (this) {
                    if (!listener.isOpen()) { // it was accepted as the sidecar ended
                        endpoint.close();
                        return;
                    }
                    endpoints.add(endpoint);
                    write(endpoint, view);
                    notifyAll();
                }
                Thread.ofVirtual().start(() -> read(endpoint));
            }
        } catch (final IOException closed) {
            assert !listener.isOpen() : closed;
        }
    }

    private void read(final SocketChannel endpoint) {
        try (BufferedReader lines = new BufferedReader(Channels.newReader(endpoint, StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                final JsonNode said = MAPPER.readTree(line);
                if (said.has("alive") && !hangs) {
                    say(endpoint, "{\"answer\":" + said.path("ask") + ",\"alive\":true}");
                } else if (said.has("fates") || said.has("changes")) {
                    asked.add(said);
                }
            }
        } catch (final IOException ended) {
            assert !endpoint.isOpen() : ended;
        }
        synchronized (this) {
            endpoints.remove(endpoint);
            notifyAll();
        }
    }

    private synchronized void say(final SocketChannel endpoint, final String line) throws IOException {
        write(endpoint, line);
    }

    private static void write(final SocketChannel to, final String line) throws IOException {
        final ByteBuffer bytes = ByteBuffer.wrap((line + "\n").getBytes(StandardCharsets.UTF_8));
        try {
            while (!line.isEmpty() && bytes.hasRemaining()) {
                to.write(bytes);
            }
        } catch (final IOException gone) {
            to.close(); // endpoints may leave at any time
        }
    }

    /** Tells all endpoints, and those that connect later. */
    synchronized void say(final String line) throws IOException {
        view = line;
        for (final SocketChannel endpoint : endpoints) {
            write(endpoint, line);
        }
    }

    synchronized void answer(final String line) throws IOException {
        for (final SocketChannel endpoint : endpoints) {
            write(endpoint, line);
        }
    }

    /** Keeps its connections, and says nothing any more. */
    void hang() {
        hangs = true;
    }

    synchronized void awaitEndpoints(final int count) throws InterruptedException {
        while (endpoints.size() != count) {
            wait();
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        Files.deleteIfExists(socket);
        synchronized (this) {
            for (final SocketChannel endpoint : endpoints) {
                endpoint.close();
            }
        }
    }
}
