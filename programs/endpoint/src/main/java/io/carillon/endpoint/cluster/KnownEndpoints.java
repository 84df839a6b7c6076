// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.file.WholeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which member this node is, and where the other members' endpoints are. A file in the state directory tells it to an endpoint that starts
 * while its node is down.
 *
 * <p><b>Threading:</b> one thread learns; the disk is left to another one.
 */
final class KnownEndpoints {
    static final String FILE = "endpoint.peers";

    private static final Logger LOG = LoggerFactory.getLogger(KnownEndpoints.class);
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private record Known(String node, List<String> addresses) {
    }

    private final Path file;
    private volatile Known known;
    private boolean isClosed;

    KnownEndpoints(final Path directory) {
        file = directory.resolve(FILE);
        known = read(file);
    }

    private static Known read(final Path file) {
        final List<String> addresses = new ArrayList<>();
        String node = "";
        if (Files.exists(file)) {
            try {
                final JsonNode saved = MAPPER.readTree(Files.readAllBytes(file));
                node = saved.path("node").asText();
                saved.path("endpoints").forEach(address -> addresses.add(address.asText()));
            } catch (final IOException e) {
                LOG.info("Other endpoints are not known before this node is up again, since {} cannot be read: {}", file, e.toString());
            }
        }
        return new Known(node, List.copyOf(addresses));
    }

    /** Id of this node's member; empty: it was in no view yet. */
    String node() {
        return known.node;
    }

    /** First of those behind this node in the view, so that not all endpoints come to the same one. */
    List<String> addresses() {
        return known.addresses;
    }

    /** What does not name any other endpoint takes nothing back: the last view of a cluster that stops has one member. */
    void learn(final ClusterView view) {
        final ClusterMember self = view.self();
        final String node = self == null ? known.node : self.id();
        final List<String> before = new ArrayList<>();
        final List<String> addresses = new ArrayList<>();
        boolean isBehind = false;
        for (final ClusterMember member : view.members()) {
            if (member.id().equals(node)) {
                isBehind = true;
            } else if (!member.endpoint().isEmpty()) {
                (isBehind ? addresses : before).add(member.endpoint());
            }
        }
        addresses.addAll(before);
        final Known latest = new Known(node, addresses.isEmpty() ? known.addresses : List.copyOf(addresses));
        if (!latest.equals(known)) {
            known = latest;
            Thread.ofVirtual().name("endpoint-peers").start(this::save);
        }
    }

    private synchronized void save() {
        if (isClosed) {
            return;
        }
        final Known latest = known;
        final ObjectNode saved = MAPPER.createObjectNode().put("node", latest.node);
        final ArrayNode endpoints = saved.putArray("endpoints");
        latest.addresses.forEach(endpoints::add);
        try {
            WholeFile.plain(file).replace((saved + "\n").getBytes(StandardCharsets.UTF_8), false);
        } catch (final IOException e) {
            LOG.info("An endpoint that starts while this node is down will not find the others: {}", e.toString());
        }
    }

    /** Nothing is written after that. */
    synchronized void close() {
        isClosed = true;
    }
}
