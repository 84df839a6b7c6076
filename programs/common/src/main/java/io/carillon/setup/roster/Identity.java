// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.roster;

import com.google.protobuf.ByteString;
import io.carillon.setup.certificate.Encodings;
import io.carillon.setup.roster.RosterMessages.Roster;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import java.util.Optional;

/**
 * What the other end of a connection has shown.
 *
 * @param id the id that it claims.
 * @param authority the CA that has signed its certificate. Only a roster says whether that CA belongs to that id.
 */
public record Identity(String id, ByteString authority) {
    /** By this digest a token names a node. */
    public String fingerprint() {
        return Encodings.digest(authority.toByteArray());
    }

    public Optional<RosterEntry> entryIn(final Roster roster) {
        return Optional.ofNullable(roster.getMembersMap().get(id)).filter(entry -> entry.getAuthoritiesList().contains(authority));
    }

    /** Why {@link #entryIn} finds nothing. */
    public String whyUnlisted(final Roster roster) {
        if (roster.containsRemoved(id)) {
            return roster.getRemovedOrThrow(id).getName() + " was removed from the cluster. To bring it back, run 'carillon join' on its"
                + " machine with a new token";
        }
        if (roster.containsMembers(id)) {
            final String name = roster.getMembersOrThrow(id).getName();
            return name + " has shown a key that this roster does not list, so one of the two machines has missed a rotation. The one"
                + " that is outside of the running cluster must be removed there, and join again";
        }
        return "its certificate belongs to no member of cluster " + roster.getClusterName();
    }
}
