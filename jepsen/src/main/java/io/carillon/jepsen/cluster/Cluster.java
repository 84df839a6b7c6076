// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.cluster;

import io.carillon.jepsen.database.Database;
import io.carillon.jepsen.environment.Machines;
import java.util.List;
import java.util.Optional;

/**
 * Nodes that can be killed, paused, cut off and started again.
 *
 * <p><b>Threading:</b> one thread at a time; clients of {@link #database} have threads of their own.
 */
public interface Cluster extends AutoCloseable {
    /** Starts all nodes; returns when they work together. */
    void start();

    /** The workload's tables are on all nodes, and no client has begun. */
    default void onTablesMade() {
    }

    /** What clients see. */
    Database database();

    /** The same through endpoints or a moving address, if clients are to use these. What one node has, only {@link #database} shows. */
    default Optional<Database> endpoints() {
        return Optional.empty();
    }

    /** Who watches the moving address, if there is one. */
    default Optional<AddressWatch> addressWatch() {
        return Optional.empty();
    }

    /** What it runs on. */
    Machines machines();

    /** Number of nodes; they are called 0 to {@code size() - 1}. */
    int size();

    /** Ends processes of all these nodes at once, without a chance to do anything. */
    void kill(List<Integer> nodes, Part part);

    /** Tells a node to stop in order; does not wait. */
    void stop(int node);

    /** Takes a killed node's data away: its next start is that of a new one. */
    void wipe(int node);

    /** Processes stand until {@link #resume}. */
    void pause(int node, Part part);

    /** Ends a pause. */
    void resume(int node, Part part);

    /** Starts whatever of the node does not run, as an init system would; does not wait. */
    void revive(int node);

    /** What a node says of itself, {@link NodeView#SILENT} if nothing. Any thread. */
    NodeView look(int node);

    /** Lines of the nodes' logs that no fault explains: crashes, failed assertions, data that differs from the others'. */
    List<String> crashes();

    /** How many lines of the servers' logs have {@code phrase}. */
    default long countInLogs(final String phrase) {
        return 0;
    }

    /** Waits until all nodes work together again; throws {@link IllegalStateException} with what one says that does not in time. */
    void awaitHealthy(long withinNs);

    /** Ends all processes. */
    @Override
    void close();
}
