// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.cli.roster.RunningMember;
import io.carillon.setup.roster.Gossip;
import io.carillon.setup.roster.JoinToken;
import io.carillon.setup.roster.RosterMessages.Role;
import io.carillon.setup.roster.RosterMessages.Roster;
import io.carillon.setup.roster.Rosters;
import io.carillon.sql.LoginOptions;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code carillon secure}. */
@Command(name = "secure", mixinStandardHelpOptions = true, sortOptions = false, abbreviateSynopsis = true, description = {
    "Encrypts the links and snapshots of a running cluster that was set up by hand. Run it without a token on the node whose name "
        + "comes first. It prints a command for each other member; run these one after the other.",
    "Each command restarts its own member, while the others go on. After the last one, only members with keys can connect."},
    footer = {"", "Examples:", "  $ carillon secure", "  $ carillon secure TOKEN"})
public final class SecureCommand implements Callable<Integer> {
    @Mixin
    private final TokenSource source = new TokenSource();

    @Mixin
    private final SetupOptions setup = new SetupOptions();

    @Mixin
    private final LoginOptions login = new LoginOptions();

    @Override
    public Integer call() throws IOException {
        return setup.run(this::secure);
    }

    private void secure(final ThisMachine machine) throws IOException {
        final Optional<JoinToken> token = source.isGiven() ? Optional.of(source.read()) : Optional.empty();
        if (token.isPresent()) {
            Enrolment.requireFit(machine, token.get());
        }
        switch (token.map(JoinToken::role).orElse(Role.NODE)) {
            case NODE -> new NodeSecuring(machine, InstalledServer.find(), InstalledServer.configuration(), login).run(token);
            case ARBITRATOR -> new ArbitratorSetup(machine, token.orElseThrow()).secure();
            default -> throw new IOException("this token is for an endpoint without a server: use it with 'carillon join'");
        }
        if (machine.transcript().isDryRun()) {
            return;
        }
        final Map<String, String> absent = new Gossip(machine.trust().member()).withAll();
        final Roster roster = machine.trust().roster();
        if (roster.getAwaitedCount() == 0 && !absent.isEmpty()) {
            throw new IOException("this member is secured, but these do not answer, and may still accept links without a certificate: "
                + String.join(", ", Rosters.names(roster, absent.keySet())) + ". Start them, and repeat the command");
        }
        machine.transcript().result("awaited", roster.getAwaitedList(), roster.getAwaitedCount() == 0
            ? "All members have keys. Links and snapshots are encrypted, and nobody else can connect."
            : "The cluster stays open until these members are secured, too: " + String.join(", ", roster.getAwaitedList()) + ".");
        if (token.isEmpty() && roster.getAwaitedCount() > 0) {
            invite(machine, roster.getAwaitedList());
        }
    }

    private static void invite(final ThisMachine machine, final List<String> awaited) throws IOException {
        final List<JsonNode> members = RunningMember.present(new RunningMember(InstalledServer.configuration().stateDirectory()).status());
        final Map<String, String> tokens = new TreeMap<>();
        for (final String name : awaited) {
            final boolean isArbitrator = members.stream()
                .anyMatch(one -> one.path("name").asText().equals(name) && RunningMember.is(one, "Arbitrator"));
            new FirstTokens(machine.trust()).unused(name, isArbitrator ? Role.ARBITRATOR : Role.NODE)
                .ifPresent(token -> tokens.put(name, token));
        }
        machine.transcript().result("tokens", tokens, tokens.entrySet().stream()
            .map(each -> "\nOn " + each.getKey() + ":\n    carillon secure " + each.getValue())
            .collect(Collectors.joining("", "Run these commands one after the other, within three hours.", "")));
    }
}
