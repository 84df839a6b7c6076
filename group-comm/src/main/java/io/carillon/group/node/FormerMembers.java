// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.node;

import io.carillon.group.RingView;
import io.carillon.group.transport.LinkStatus;
import io.carillon.group.transport.PeerAddress;
import io.carillon.wsrep.file.WholeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the members of the last primary view are reached, kept beside the log: a node that is started without any address can ask them.
 * It is a help and no proof: without the file, or with an old one, the node finds fewer of them.
 */
final class FormerMembers {
    private static final Logger LOG = LoggerFactory.getLogger(FormerMembers.class);
    private static final String NAME = "members";

    private Path file;
    private List<String> written = List.of();

    /** Sets where the file is; without, nothing is kept. */
    void directory(final Path directory) {
        file = directory.resolve(NAME);
    }

    /** Addresses as {@link PeerAddress#parse} takes them; none when there is no file. */
    List<String> load() {
        if (file == null || !Files.exists(file)) {
            return List.of();
        }
        final List<String> addresses = new ArrayList<>();
        try {
            for (final String line : Files.readAllLines(file)) {
                addresses.add(PeerAddress.parse(line, PeerAddress.DEFAULT_PORT).toString());
            }
        } catch (final IOException | IllegalArgumentException e) {
            LOG.info("Ignoring {}: {}", file, e.getMessage());
        }
        return addresses;
    }

    /** Keeps the addresses of those {@code links} that lead to members of {@code view}, if it is primary and there are any. */
    void keep(final RingView view, final List<LinkStatus> links) {
        final TreeSet<String> addresses = new TreeSet<>();
        for (final LinkStatus link : links) {
            final PeerAddress address = link.address();
            if (view.primary() && view.contains(link.member()) && address != null && address.port() != 0 && !address.isWildcard()) {
                addresses.add(address.toString());
            }
        }
        final List<String> lines = List.copyOf(addresses);
        if (file == null || lines.isEmpty() || lines.equals(written)) {
            return;
        }
        try {
            WholeFile.plain(file).replace((String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8), false);
            written = lines;
        } catch (final IOException e) {
            LOG.info("Cannot save the members' addresses in {}: {}", file, e.getMessage());
        }
    }
}
