// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.admin;

import io.carillon.endpoint.session.SessionStatus;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** An endpoint that says what a test wants, and notes what it is told. */
public final class FakeEndpoint implements EndpointControl {
    public volatile List<SessionStatus> sessions = List.of();
    public volatile Map<String, Long> figures = Map.of();
    public volatile boolean isPrimary = true;
    public volatile boolean isDraining;

    @Override
    public EndpointStatus status() {
        return new EndpointStatus("1.2", 33, List.of(":3307", ":3308 (reads)"), "n1", "Synced", isPrimary, "n2", isDraining,
            List.of(new EndpointStatus.MemberStatus("n1", "Synced", "10.0.0.1:4569", false, sessions.size()),
                new EndpointStatus.MemberStatus("n2", "Synced", "", true, 0)), figures);
    }

    @Override
    public String unready() {
        return isDraining ? "The endpoint is draining." : null;
    }

    @Override
    public CompletableFuture<Void> ping() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public List<SessionStatus> sessions() {
        return sessions;
    }

    /** All clients but those that are pinned leave at once. */
    @Override
    public void drain() {
        isDraining = true;
        sessions = sessions.stream().filter(session -> !session.pinnedBy().isEmpty()).toList();
    }

    @Override
    public boolean kill(final long id) {
        final int before = sessions.size();
        sessions = sessions.stream().filter(session -> session.id() != id).toList();
        return sessions.size() < before;
    }
}
