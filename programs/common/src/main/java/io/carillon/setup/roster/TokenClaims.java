// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.roster;

import io.carillon.setup.roster.RosterMessages.Reply;
import io.carillon.setup.roster.RosterMessages.Roster;
import io.carillon.setup.roster.RosterMessages.TokenRecord;
import java.util.List;

/** The rule by which each witness of a token counts its uses. */
final class TokenClaims {
    static final String NEW_TOKEN = " Run 'carillon token' on a node of the cluster for a new one";

    private TokenClaims() {
    }

    /** Adds the claim, or throws why the token does not serve. A claimant that asks again is counted once. */
    static Roster with(final Roster roster, final String tokenId, final String claimant) throws RosterRefusal {
        if (!roster.containsTokens(tokenId)) {
            throw new RosterRefusal(Reply.Verdict.UNAVAILABLE, "cluster " + roster.getClusterName() + " does not know this token: it is"
                + " wrong, or it expired more than a week ago." + NEW_TOKEN);
        }
        final TokenRecord before = roster.getTokensOrThrow(tokenId);
        final TokenRecord after = Rosters.withClaims(before, List.of(claimant));
        if (after.getClaimsCount() > after.getUses()) {
            final List<String> users = Rosters.names(roster, before.getClaimsList());
            throw new RosterRefusal("this token has been used" + (users.isEmpty() ? "" : " by " + String.join(", ", users)) + "."
                + NEW_TOKEN);
        }
        if (!before.getEpoch().equals(Rosters.epoch(roster))) {
            throw new RosterRefusal("this token was voided by 'carillon rotate' or 'carillon remove'." + NEW_TOKEN);
        }
        return roster.toBuilder().putTokens(tokenId, after).build();
    }
}
