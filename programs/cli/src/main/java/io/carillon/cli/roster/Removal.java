// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.roster;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.setup.roster.RosterMember;
import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.setup.roster.RosterMessages.Roster;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import io.carillon.setup.roster.Rosters;
import io.carillon.sidecar.admin.AdminRequests;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Takes members out of the ring and out of the roster. Each step can be repeated. */
record Removal(RosterMember member, RunningMember running, Transcript transcript) {
    /** A node that is cut off must not ban the others. Returns the node's status. */
    JsonNode requireMajority() throws IOException {
        if (!Rosters.isNode(RosterMember.entryOf(member.store().read()))) {
            throw new IOException("this machine has no server: run the command on a node");
        }
        final JsonNode status = running.status();
        if (!status.path("primary").asBoolean()) {
            throw new IOException("this node has no majority. Run the command on a node that has one; 'carillon status' says more");
        }
        return status;
    }

    void requireOtherMember(final String name) throws IOException {
        final MemberRecord own = member.store().read();
        final Roster roster = own.getRoster();
        if (RosterMember.entryOf(own).getName().equals(name)) {
            throw new IOException(name + " is this machine: run the command on another node");
        }
        final List<String> members = Rosters.names(roster, roster.getMembersMap().keySet());
        if (!members.contains(name) && !roster.getAwaitedList().contains(name)
            && roster.getRemovedMap().values().stream().noneMatch(entry -> entry.getName().equals(name))) {
            throw new IOException("the cluster has no member " + name + ". Its members are " + String.join(", ", members));
        }
    }

    /** The member leaves the ring first. If its links were just closed, it would count as crashed, and could take the majority along. */
    void remove(final String name) throws IOException {
        final JsonNode status = requireMajority();
        final Optional<JsonNode> inView = status.path("members").valueStream().filter(one -> one.path("name").asText().equals(name))
            .findAny();
        if (inView.isPresent()) {
            requireSpare(status, name);
            if (!inView.get().path("server").asText().isEmpty()) {
                transcript.step("Move the clients of endpoints away from " + name, () -> running.drain(name, transcript));
            }
            transcript.step("End the vote of " + name,
                () -> running.ask(AdminRequests.SET + "evs.evict=" + inView.get().path("id").asText()));
        }
        final Roster roster = member.store().roster();
        if (!Rosters.withoutName(roster, name).equals(roster)) {
            transcript.step("Ban the keys of " + name, () -> member.store().updateRoster(before -> Rosters.withoutName(before, name)));
        }
    }

    private void requireSpare(final JsonNode status, final String name) throws IOException {
        final Optional<String> need = RunningMember.whyNeeded(status, name);
        if (need.isPresent()) {
            throw new IOException("the cluster needs " + name + ": " + need.get());
        }
        final List<String> present = RunningMember.present(status).stream().map(one -> one.path("name").asText()).toList();
        final List<String> staying = Rosters.entries(member.store().roster(), entry -> Rosters.isInRing(entry) && entry.getHasStarted())
            .stream().map(RosterEntry::getName).filter(other -> !other.equals(name)).toList();
        final List<String> absent = staying.stream().filter(other -> !present.contains(other)).toList();
        if (2 * absent.size() >= staying.size()) {
            throw new IOException("without " + name + ", the running members would be no majority of the cluster. First start or remove "
                + String.join(", ", absent));
        }
    }
}
