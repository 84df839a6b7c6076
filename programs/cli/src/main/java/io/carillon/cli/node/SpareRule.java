// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.wsrep.NodeState;
import java.util.List;
import java.util.Optional;
import java.util.stream.StreamSupport;

/**
 * Tells from a node's status whether the cluster can spare a member that is about to stop.
 *
 * <p>A member that stops cleanly gives its vote back, so what must remain is {@code carillon.min_voters} and one server, not a majority.
 * Members that drain count as stopping, too. So two members never rely on each other, and nobody waits when the whole cluster stops.
 */
final class SpareRule {
    private SpareRule() {
    }

    /** Why the cluster needs the member {@code id}; empty if that member may stop. */
    static Optional<String> whyNeeded(final JsonNode status, final String id) {
        final List<JsonNode> members = StreamSupport.stream(status.path("overview").path("members").spliterator(), false)
            .filter(member -> !member.path("missing").asBoolean() && !is(member, "No answer")).toList();
        final JsonNode stopping = members.stream().filter(member -> member.path("id").asText().equals(id)).findAny().orElse(null);
        final List<JsonNode> staying = members.stream()
            .filter(member -> !member.path("id").asText().equals(id) && !member.path("draining").asBoolean()).toList();
        if (stopping == null || !status.path("primary").asBoolean() || staying.stream().allMatch(member -> is(member, "Arbitrator"))) {
            return Optional.empty();
        }
        if (!stopping.path("draining").asBoolean()) { // a status from before this member's drain may lack the drains of others, too
            return Optional.of("the status does not show its drain yet");
        }
        final int minVoters = members.stream().mapToInt(member -> member.path("settings").path("carillon.min_voters").asInt(1))
            .max().orElseThrow();
        final long voters = staying.stream().filter(SpareRule::votes).count();
        if (votes(stopping) && voters < minVoters) {
            return Optional.of("the number of voting members would be " + voters + ", and carillon.min_voters is " + minVoters);
        }
        return serves(stopping) && staying.stream().noneMatch(SpareRule::serves) ? Optional.of("no other server takes writes")
            : Optional.empty();
    }

    private static boolean votes(final JsonNode member) {
        return member.path("weight").asInt() > 0;
    }

    private static boolean serves(final JsonNode member) {
        return is(member, NodeState.SYNCED.comment()) || is(member, NodeState.DONOR.comment()) || is(member, "Locked");
    }

    private static boolean is(final JsonNode member, final String state) {
        return member.path("state").asText().equals(state);
    }
}
