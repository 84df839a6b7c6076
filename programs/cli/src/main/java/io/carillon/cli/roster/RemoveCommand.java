// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.roster;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.setup.roster.Gossip;
import io.carillon.setup.roster.RosterMember;
import io.carillon.setup.roster.Rosters;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code carillon remove}. */
@Command(name = "remove", mixinStandardHelpOptions = true, description = {
    "Takes a node, an arbitrator or an endpoint out of the cluster, whether it runs or not. Run it on another node.",
    "The command drains the member, ends its vote, bans its keys, and voids all open tokens. It succeeds when all other members have "
        + "confirmed the ban. The member's data stays on its machine."},
    footer = {"", "Examples:", "  $ carillon remove n3"})
public final class RemoveCommand implements Callable<Integer> {
    @Mixin
    private final RosterOptions options = new RosterOptions();

    @Mixin
    private final Confirmations confirmations = new Confirmations();

    @Parameters(paramLabel = "NAME", arity = "1..*", description = "A name that 'carillon roster' lists.")
    private List<String> names;

    @Override
    public Integer call() throws IOException {
        final Transcript transcript = options.transcript();
        return transcript.conclude(() -> remove(options.member(), transcript));
    }

    private void remove(final RosterMember member, final Transcript transcript) throws IOException {
        final Removal removal = new Removal(member, options.running(), transcript);
        new Gossip(member).withAll();
        for (final String name : names) {
            removal.requireOtherMember(name);
        }
        for (final String name : names) {
            removal.remove(name);
        }
        final List<String> behind = confirmations.await(member, Rosters::behindInRemovals);
        final String removed = String.join(", ", names);
        if (!behind.isEmpty()) {
            throw new IOException("the keys of " + removed + " are banned, but these members have not confirmed that, and accept the keys"
                + " until they reach the cluster: " + String.join(", ", Rosters.names(member.store().roster(), behind))
                + ". Start or remove them, and repeat the command");
        }
        final List<String> awaited = member.store().roster().getAwaitedList();
        if (!awaited.isEmpty()) {
            throw new IOException("the cluster is still open, so " + removed + " can come back without keys. Secure or remove "
                + String.join(", ", awaited) + ", and repeat the command");
        }
        transcript.result("removed", names, "All members refuse " + removed + " now. The data there is untouched.\nThere, stop the server,"
            + " and the units carillon-endpoint or carillon-arbitrator.");
        final JsonNode overview = options.running().status().path("overview");
        transcript.result("failuresSurvived", overview.path("failuresSurvived"), overview.path("sentence").asText());
    }
}
