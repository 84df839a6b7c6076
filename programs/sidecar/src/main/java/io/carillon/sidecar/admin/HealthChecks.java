// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

import org.jspecify.annotations.Nullable;

/**
 * The answers to a node's health checks at one moment. Each is the reason for a failure in a sentence, and null if the check passes.
 *
 * @param balancer for load balancers that were made for Galera's {@code clustercheck}.
 * @param live fails only if a restart would help.
 * @param ready passes if the server takes clients.
 * @param writer passes if the node is ready, and is the writer.
 */
public record HealthChecks(@Nullable String balancer, @Nullable String live, @Nullable String ready, @Nullable String writer,
    ServerCondition server) {
    public static final HealthChecks OF_ARBITRATOR = new HealthChecks(null, null, null, null, ServerCondition.NONE);
}
