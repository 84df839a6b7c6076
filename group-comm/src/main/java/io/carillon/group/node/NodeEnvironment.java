// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.node;

import io.carillon.group.MemberId;
import io.carillon.group.ring.RingConfig;
import io.carillon.group.transport.EngineScheduler;
import io.carillon.group.transport.LinkGate;
import io.carillon.group.transport.Mesh;
import io.carillon.group.transport.MeshListener;
import java.time.InstantSource;
import java.util.function.Supplier;

/**
 * What a {@link GroupNode} takes from its machine. A simulator replaces all of it.
 *
 * @param clock the time of day, which dates a new group.
 */
public record NodeEnvironment(EngineScheduler loop, Network network, Supplier<MemberId> newIds, InstantSource clock) {
    /** Makes the links of one stay in a group. */
    public interface Network {
        /** A mesh that is not started yet. */
        Mesh open(String clusterName, RingConfig ring, MemberId self, LinkGate gate, MeshListener listener);
    }
}
