// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.roster;

import io.carillon.setup.roster.JoinToken;
import io.carillon.setup.roster.RosterMember;
import io.carillon.setup.roster.RosterMessages.Role;
import io.carillon.setup.roster.Sponsor;
import io.carillon.setup.roster.TokenMaker;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code carillon token}. */
@Command(name = "token", mixinStandardHelpOptions = true, description = {
    "Prints the command with which a new machine joins this node's cluster. Run it on any node.",
    "Whoever has the token can join, and then read and change all data. 'carillon rotate' and 'carillon remove' void all open tokens."},
    footer = {"", "Examples:",
        "  $ carillon token",
        "  $ carillon token --role arbitrator",
        "  $ carillon token --role endpoint --uses 20 --lifetime 7d --json"})
public final class TokenCommand implements Callable<Integer> {
    private enum Wanted { NODE, ARBITRATOR, ENDPOINT }

    @Mixin
    private final RosterOptions options = new RosterOptions();

    @Option(names = "--role", paramLabel = "ROLE", defaultValue = "node",
        description = "What the machine becomes: node, arbitrator, or endpoint (one without a server); default: ${DEFAULT-VALUE}.")
    private Wanted role;

    @Option(names = "--uses", paramLabel = "NUMBER", defaultValue = "1", description = "How many machines may join; default: 1.")
    private int uses;

    @Option(names = "--lifetime", paramLabel = "DURATION", defaultValue = "3h", converter = Lifetime.class,
        description = "How long the token serves, such as 10min or 7d; default: ${DEFAULT-VALUE}.")
    private Duration lifetime;

    @Override
    public Integer call() throws IOException {
        final Transcript transcript = options.transcript();
        return transcript.conclude(() -> {
            if (uses < 1 || uses > Sponsor.MEMBERS_MAX) {
                throw new IOException("--uses is " + uses + ": expected a number from 1 to " + Sponsor.MEMBERS_MAX);
            }
            final RosterMember member = options.member();
            final JoinToken token = new TokenMaker(member).make(Role.valueOf(role.name()), uses, lifetime);
            transcript.result("token", token.text(), "carillon join " + token.text());
            transcript.result("expiresMs", member.store().roster().getTokensOrThrow(token.id()).getExpiresMs(), "");
        });
    }
}
