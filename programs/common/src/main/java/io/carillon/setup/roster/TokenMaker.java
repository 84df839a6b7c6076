// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.roster;

import com.google.protobuf.ByteString;
import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.setup.roster.RosterMessages.Role;
import io.carillon.setup.roster.RosterMessages.Roster;
import io.carillon.setup.roster.RosterMessages.TokenRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** Makes tokens on a node. */
public record TokenMaker(RosterMember member) {
    public static final Duration USUAL_LIFETIME = Duration.ofHours(3);
    private static final int CONTACTS_MAX = 3;
    private static final int RECORDS_BYTES_MAX = 512 << 10;

    /** The nodes and arbitrators that answer now are the token's witnesses. */
    public JoinToken make(final Role role, final int uses, final Duration lifetime) throws IOException {
        final Gossip gossip = new Gossip(member);
        final Set<String> absent = gossip.withAll().keySet();
        final MemberRecord own = member.store().read();
        if (!Rosters.isNode(RosterMember.entryOf(own))) {
            throw new IOException("only a node with a server makes tokens: run the command there");
        }
        final ByteString secret = member.signatures().random(JoinToken.SECRET_BYTES);
        final long nowMs = member.clock().millis();
        final Roster roster = member.store().updateRoster(before -> {
            requireRoom(before);
            return before.toBuilder().putTokens(JoinToken.idOf(secret), TokenRecord.newBuilder().setRole(role).setUses(uses)
                .setMadeMs(nowMs).setExpiresMs(nowMs + lifetime.toMillis()).setEpoch(Rosters.epoch(before))
                .addAllWitnesses(Rosters.ids(before, Rosters::isInRing).stream().filter(id -> !absent.contains(id)).toList()).build())
                .build();
        });
        final Set<String> uninformed = gossip.withAll().keySet();
        return new JoinToken(roster.getClusterId(), role, secret, Rosters.ids(roster, Rosters::isNode).stream()
            .filter(id -> !uninformed.contains(id)).sorted(Comparator.comparing(id -> !id.equals(own.getId()))).limit(CONTACTS_MAX)
            .map(id -> new JoinToken.Contact(roster.getMembersOrThrow(id).getPlace(),
                new Identity(id, roster.getMembersOrThrow(id).getAuthorities(0)).fingerprint())).toList());
    }

    private static void requireRoom(final Roster roster) throws IOException {
        final List<String> behind = Rosters.behindInRotation(roster);
        if (!behind.isEmpty()) {
            throw new IOException("a rotation waits for " + String.join(", ", Rosters.names(roster, behind))
                + ". Finish it with 'carillon rotate', and then make the token");
        }
        if (roster.getTokensMap().values().stream().mapToInt(TokenRecord::getSerializedSize).sum() > RECORDS_BYTES_MAX) {
            throw new IOException("the cluster keeps " + roster.getTokensCount() + " tokens, and has no room for more until some have been"
                + " expired for a week. For many machines, make one token with --uses");
        }
    }
}
