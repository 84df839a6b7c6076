// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.environment;

import java.util.List;
import java.util.stream.IntStream;

/**
 * Plain processes, each node with a loopback address of its own. A node's connections must come from that address to be
 * cut: Carillon's do, Galera's do not.
 */
public final class LoopbackEnvironment extends FilteredEnvironment {
    /** Only a run that has faults of the network changes this machine's firewall. */
    public LoopbackEnvironment(final int nodes, final boolean hasNetworkFaults) {
        final List<Place> made = IntStream.rangeClosed(1, nodes)
            .mapToObj(nth -> new Place("n" + nth, "127.77.0." + nth, List.of())).toList();
        if (hasNetworkFaults) {
            filter(made);
        } else {
            leaveUnfiltered(made);
        }
    }

    @Override
    public void close() {
        super.close();
        unfilter();
    }
}
