// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import java.nio.file.Path;
import java.time.Duration;

/**
 * How a node of a store is opened.
 *
 * @param name of the node, unique in its cluster.
 * @param directory for its data and its log; made if it is not there.
 * @param cluster name of the cluster.
 * @param address host and port where this node listens, and others reach it.
 * @param members addresses of nodes of the cluster, with commas between; this one may be among them.
 * @param bootstrap begins a new cluster, for the first of its nodes; without effect where there are data already.
 * @param options further ones, as in {@code wsrep_provider_options}.
 * @param patience how long to wait for the others.
 */
public record StoreConfig(String name, Path directory, String cluster, String address, String members, boolean bootstrap, String options,
    Duration patience) {
    /** Throws {@link IllegalArgumentException} for an address without host or port. */
    public StoreConfig {
        if (address.lastIndexOf(':') < 1) {
            throw new IllegalArgumentException("address " + address + " is not of the form host:port");
        }
        if (address.startsWith("0.0.0.0:") || address.startsWith("[::]:")) {
            throw new IllegalArgumentException("address " + address + " cannot be reached by other nodes: use an address of this node");
        }
    }

    /** Without further options, with patience for a minute. */
    public StoreConfig(final String name, final Path directory, final String cluster, final String address, final String members,
        final boolean bootstrap) {
        this(name, directory, cluster, address, members, bootstrap, "", Duration.ofMinutes(1));
    }

    /** By which others reach this node. */
    String host() {
        return address.substring(0, address.lastIndexOf(':'));
    }
}
