// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.roster;

import io.carillon.setup.roster.Identity;
import io.carillon.setup.roster.RosterMessages.Roster;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import io.carillon.setup.roster.Rosters;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code carillon roster}. */
@Command(name = "roster", mixinStandardHelpOptions = true,
    description = "Lists the nodes, arbitrators and endpoints whose keys this member accepts, whether they run or not, and the tokens "
        + "that are still open.",
    footer = {"", "Examples:", "  $ carillon roster"})
public final class RosterCommand implements Callable<Integer> {
    private static final int KEY_DIGITS = 12;

    @Mixin
    private final RosterOptions options = new RosterOptions();

    private record Listed(String name, String role, String address, String key, String remark) {
    }

    private record OpenToken(String role, int usesLeft, long expiresMs) {
    }

    @Override
    public Integer call() throws IOException {
        final Transcript transcript = options.transcript();
        return transcript.conclude(() -> {
            final Roster roster = options.member().store().roster();
            final List<Listed> members = roster.getMembersMap().keySet().stream().map(id -> listed(roster, id))
                .sorted(Comparator.comparing(Listed::name)).toList();
            transcript.result("cluster", roster.getClusterName(), "");
            transcript.result("members", members, table(members));
            transcript.result("awaited", roster.getAwaitedList(), roster.getAwaitedCount() == 0 ? ""
                : "Links need no certificate until 'carillon secure' has run on " + String.join(", ", roster.getAwaitedList()) + ".");
            final List<OpenToken> tokens = roster.getTokensMap().values().stream()
                .filter(token -> Rosters.isOpen(roster, token, System.currentTimeMillis()))
                .map(token -> new OpenToken(Rosters.text(token.getRole()), token.getUses() - token.getClaimsCount(), token.getExpiresMs()))
                .sorted(Comparator.comparingLong(OpenToken::expiresMs)).toList();
            transcript.result("tokens", tokens, tokens.isEmpty() ? "No token is open."
                : tokens.stream().map(RosterCommand::sentence).collect(Collectors.joining("\n")));
        });
    }

    private static Listed listed(final Roster roster, final String id) {
        final RosterEntry entry = roster.getMembersOrThrow(id);
        final String remark = !entry.getHasStarted() ? "has never started"
            : Rosters.behindInRotation(roster).contains(id) ? "a rotation waits for it"
            : Rosters.behindInRemovals(roster).contains(id) ? "has not confirmed a removal" : "";
        return new Listed(entry.getName(), Rosters.text(entry.getRole()),
            Rosters.isInRing(entry) ? Rosters.text(entry.getPlace()) : entry.getPlace().getHost(),
            new Identity(id, entry.getAuthorities(0)).fingerprint().substring(0, KEY_DIGITS), remark);
    }

    private static String table(final List<Listed> members) {
        final List<Listed> rows = Stream.concat(Stream.of(new Listed("NAME", "ROLE", "ADDRESS", "KEY", "")), members.stream()).toList();
        final String line = "%-" + rows.stream().mapToInt(row -> row.name.length()).max().orElseThrow() + "s  %-10s  %-"
            + rows.stream().mapToInt(row -> row.address.length()).max().orElseThrow() + "s  %s  %s";
        return rows.stream().map(row -> line.formatted(row.name, row.role, row.address, row.key, row.remark).strip())
            .collect(Collectors.joining("\n"));
    }

    private static String sentence(final OpenToken token) {
        return "A token admits " + token.usesLeft + " more " + token.role + (token.usesLeft == 1 ? "" : "s") + " until "
            + Instant.ofEpochSecond(TimeUnit.MILLISECONDS.toSeconds(token.expiresMs)) + ".";
    }
}
