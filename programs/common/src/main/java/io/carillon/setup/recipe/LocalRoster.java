// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.recipe;

import io.carillon.setup.roster.RosterMember;
import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.setup.roster.RosterMessages.Place;
import io.carillon.setup.roster.RosterMessages.Role;
import io.carillon.setup.roster.RosterMessages.Roster;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import io.carillon.setup.trust.TrustDirectory;
import java.io.IOException;
import java.nio.file.attribute.UserPrincipal;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Gives the nodes of one machine their keys and a common roster. They need no tokens, since one user writes all their directories. */
public final class LocalRoster {
    /** One of the nodes. */
    public record Seat(String name, Place place, TrustDirectory directory) {
    }

    private LocalRoster() {
    }

    /** Does nothing if the last node has its record, which is written last. */
    public static void make(final String cluster, final List<Seat> seats, final UserPrincipal owner) throws IOException {
        if (seats.getLast().directory.read().hasRoster()) {
            return;
        }
        final Roster.Builder roster = Roster.newBuilder().setClusterId(new SecureRandom().nextLong()).setClusterName(cluster)
            .setCertificateLifetimeMs(RosterMember.USUAL_LIFETIME.toMillis());
        final Map<Seat, MemberRecord> records = new LinkedHashMap<>();
        for (final Seat seat : seats) {
            final MemberRecord own = seat.directory.member().newRecord();
            records.put(seat, own);
            roster.putMembers(own.getId(), RosterEntry.newBuilder().setName(seat.name).setRole(Role.NODE).setPlace(seat.place)
                .addAuthorities(own.getAuthorities(0).getCertificate()).build());
        }
        for (final Map.Entry<Seat, MemberRecord> each : records.entrySet()) {
            each.getKey().directory.create(owner);
            each.getKey().directory.update(unfinished -> each.getValue().toBuilder().setRoster(roster).build());
        }
    }
}
