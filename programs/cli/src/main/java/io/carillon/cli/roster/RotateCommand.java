// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.roster;

import io.carillon.setup.roster.RosterMember;
import io.carillon.setup.roster.RosterMessages.Roster;
import io.carillon.setup.roster.Rosters;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code carillon rotate}. */
@Command(name = "rotate", mixinStandardHelpOptions = true, description = {
    "Gives every member a new CA and new keys, and voids all open tokens. Run it on any node. Clients notice nothing.",
    "If a rotation is under way, the command waits for that one. Established links stay: to shut out a machine whose keys were stolen, "
        + "use 'carillon remove'."},
    footer = {"", "Examples:", "  $ carillon rotate", "  $ carillon rotate --force"})
public final class RotateCommand implements Callable<Integer> {
    @Mixin
    private final RosterOptions options = new RosterOptions();

    @Mixin
    private final Confirmations confirmations = new Confirmations();

    @Option(names = "--force", description = "Remove the members that do not confirm in time. They can join again, and keep their data.")
    private boolean force;

    @Override
    public Integer call() throws IOException {
        final Transcript transcript = options.transcript();
        return transcript.conclude(() -> rotate(options.member(), transcript));
    }

    private void rotate(final RosterMember member, final Transcript transcript) throws IOException {
        final Removal removal = new Removal(member, options.running(), transcript);
        removal.requireMajority();
        transcript.step("Replace the keys of all members", () -> member.store().updateRoster(Rosters::rotating));
        for (List<String> absent = awaitRotation(member); !absent.isEmpty(); absent = awaitRotation(member)) {
            if (!force) {
                throw new IOException("the rotation waits for " + String.join(", ", absent) + ", and ends by itself when all members run."
                    + " Until then the cluster works as before, but makes no tokens. --force removes the absent members from the"
                    + " cluster");
            }
            for (final String name : absent) {
                removal.remove(name);
                transcript.note("To bring " + name + " back, run 'carillon join' there with a new token.");
            }
        }
        final Roster roster = member.store().roster();
        transcript.result("members", Rosters.names(roster, roster.getMembersMap().keySet()),
            "All members have new keys, and refuse the former keys and tokens.");
    }

    private List<String> awaitRotation(final RosterMember member) throws IOException {
        final List<String> ids = confirmations.await(member, Rosters::behindInRotation);
        return Rosters.names(member.store().roster(), ids);
    }
}
