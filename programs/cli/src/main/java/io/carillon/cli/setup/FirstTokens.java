// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import io.carillon.setup.roster.JoinToken;
import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.setup.roster.RosterMessages.Role;
import io.carillon.setup.roster.RosterMessages.Roster;
import io.carillon.setup.roster.RosterMessages.TokenRecord;
import io.carillon.setup.roster.Rosters;
import io.carillon.setup.roster.TokenMaker;
import io.carillon.setup.trust.TrustDirectory;
import java.io.IOException;
import java.util.Optional;

/** The tokens that a command prints for the other machines. They are kept, so that a repeated command prints them again. */
record FirstTokens(TrustDirectory trust) {
    /** The token for that machine, unless it has been used. Only one that has expired or was voided is replaced. */
    Optional<String> unused(final String machine, final Role role) throws IOException {
        final MemberRecord own = trust.read();
        final Roster roster = own.getRoster();
        if (own.containsFirstTokens(machine)) {
            final String text = own.getFirstTokensOrThrow(machine);
            final TokenRecord token = roster.getTokensOrDefault(JoinToken.parse(text).id(), TokenRecord.getDefaultInstance());
            if (Rosters.isOpen(roster, token, System.currentTimeMillis())) {
                return Optional.of(text);
            }
            // A cluster that has grown must not get open tokens from a script that repeats its commands.
            if (token.getClaimsCount() > 0 || roster.getAwaitedCount() == 0 && roster.getMembersCount() + roster.getRemovedCount() > 1) {
                return Optional.empty();
            }
        }
        final String text = new TokenMaker(trust.member()).make(role, 1, TokenMaker.USUAL_LIFETIME).text();
        trust.update(before -> before.toBuilder().putFirstTokens(machine, text).build());
        return Optional.of(text);
    }
}
