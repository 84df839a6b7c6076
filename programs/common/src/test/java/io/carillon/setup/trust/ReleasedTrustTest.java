// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.trust;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.setup.roster.JoinToken;
import io.carillon.setup.roster.RosterMember;
import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.setup.roster.RosterMessages.Role;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The file {@code member} of a node of release 1.0.0, and a token that this node has made. */
final class ReleasedTrustTest {
    private static final Path RELEASED = Path.of("src/test/resources/released");

    @Test
    void memberKeepsItsKeysAndItsRoster() throws IOException {
        final MemberRecord own = new TrustDirectory(RELEASED).readMember();
        assertEquals("n1", RosterMember.entryOf(own).getName());
        assertEquals(List.of(own.getAuthorities(0).getCertificate()), RosterMember.entryOf(own).getAuthoritiesList());
        assertTrue(own.hasLink() && own.hasServer());
        assertEquals(List.of("n1", "n2", "n3"),
            own.getRoster().getMembersMap().values().stream().map(RosterEntry::getName).sorted().toList());
    }

    @Test
    void rosterKnowsTheToken() throws IOException {
        final MemberRecord own = new TrustDirectory(RELEASED).readMember();
        final JoinToken token = JoinToken.parse(Files.readString(RELEASED.resolve("token.txt")));
        assertEquals(own.getRoster().getClusterId(), token.clusterId());
        assertEquals(Role.NODE, own.getRoster().getTokensOrThrow(token.id()).getRole());
        assertEquals(RosterMember.entryOf(own).getPlace(), token.contacts().getFirst().place());
    }
}
