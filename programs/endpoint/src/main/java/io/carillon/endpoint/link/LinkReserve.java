// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Connections to other endpoints whose TLS handshake is done. When a writer dies, all its sessions need one at once, and their handshakes
 * would be most of the pause. They take no connection of a server.
 *
 * <p><b>Threading:</b> one event loop.
 */
final class LinkReserve {
    /** To all other endpoints together. */
    private static final int LINKS = 16;

    private final Map<String, List<PeerLink>> byEndpoint = new HashMap<>();

    /** Closes those to any other than {@code endpoints}; the ones of these that lack a link, and wait for none. */
    List<String> keepOnly(final List<String> endpoints) {
        byEndpoint.forEach((endpoint, links) -> links.removeIf(link -> {
            if (link.isInReserve() && !endpoints.contains(endpoint)) {
                link.close();
            }
            return link.isGone();
        }));
        byEndpoint.values().removeIf(List::isEmpty);
        return endpoints.stream().filter(endpoint -> {
            final List<PeerLink> links = byEndpoint.getOrDefault(endpoint, List.of());
            return links.size() < Math.ceilDiv(LINKS, endpoints.size()) && links.stream().allMatch(PeerLink::isInReserve);
        }).toList();
    }

    void add(final String endpoint, final PeerLink link) {
        byEndpoint.computeIfAbsent(endpoint, any -> new ArrayList<>()).add(link);
    }

    /** Null: none is ready. */
    @Nullable PeerLink take(final String endpoint) {
        final List<PeerLink> links = byEndpoint.getOrDefault(endpoint, List.of());
        for (int nth = 0; nth < links.size(); nth++) {
            if (links.get(nth).isInReserve()) {
                return links.remove(nth);
            }
        }
        return null;
    }
}
