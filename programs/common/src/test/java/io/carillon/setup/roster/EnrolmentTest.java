// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.roster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.InvalidProtocolBufferException;
import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.setup.roster.RosterMessages.Reply;
import io.carillon.setup.roster.RosterMessages.Request;
import io.carillon.setup.roster.RosterMessages.Role;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import io.carillon.setup.roster.RosterWorld.Computer;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Who is admitted, and what the others are told. */
final class EnrolmentTest {
    private static final int REQUESTS = Integer.getInteger("carillon.fuzz.frames", 300_000) / 3;

    private final RosterWorld world = new RosterWorld(1);
    private final Computer n1;

    EnrolmentTest() throws IOException {
        n1 = world.found();
    }

    private static void assertRefused(final String words, final Executable call) {
        final String reason = assertThrows(IOException.class, call).getMessage();
        assertTrue(reason.contains(words), reason);
    }

    @Test
    void eachUnusableTokenIsRefusedWithItsReason() throws IOException {
        final JoinToken token = n1.token(Role.NODE, 1);
        final JoinToken late = n1.token(Role.NODE, 1);
        final JoinToken foreign = new RosterWorld(2).found().token(Role.NODE, 1);
        final Computer n2 = world.add();
        assertRefused("does not know this token",
            () -> n2.join(new JoinToken(token.clusterId(), Role.NODE, foreign.secret(), token.contacts())));
        assertRefused("from another cluster", () -> n2.join(foreign));
        n2.join(token);
        assertRefused("belongs to cluster shop", () -> n2.join(foreign));
        assertRefused("used by n2", () -> world.add().join(token));
        world.nowMs += TokenMaker.USUAL_LIFETIME.toMillis();
        assertRefused("expired at", () -> world.add().join(late));
        final JoinToken voided = n1.token(Role.NODE, 1);
        n1.updateRoster(roster -> Rosters.withoutName(roster, "n2"));
        assertRefused("voided", () -> world.add().join(voided));
        assertRefused("used", () -> n2.join(token));
    }

    @Test
    void aTrialAndAFailedCallBackLeaveTheTokenValid() throws IOException {
        final Computer n2 = world.add();
        final Applicant applicant = new Applicant(n2.member, n1.token(Role.NODE, 1));
        final List<MemberRecord> before = world.records();
        assertEquals(0, applicant.trial(n2.application()).getWelcome().getFilesCount());
        assertRefused("at n2:4444: a firewall", () -> applicant.trial(n2.application().toBuilder().addPorts(4444).build()));
        assertEquals(before, world.records());
        assertEquals(RosterWorld.WELCOME, applicant.enrol(n2.application()).getWelcome());
    }

    @Test
    void theClusterDecidesTheRoleAndAnEndpointIsBelievedOnlyAboutItself() throws IOException {
        final JoinToken token = n1.token(Role.ENDPOINT, 1);
        final Computer n2 = world.add();
        assertEquals(0, n2.join(new JoinToken(token.clusterId(), Role.NODE, token.secret(), token.contacts())).getWelcome()
            .getFilesCount());
        final RosterEntry claimed = RosterMember.entryOf(n2.disk).toBuilder().setRole(Role.NODE).setVersion(99).build();
        n1.sponsor.answer(n2.shown(), Request.newBuilder().setRoster(Rosters.withoutName(n2.roster(), "n1").toBuilder()
            .putMembers(n2.disk.getId(), claimed).putMembers("friend", claimed)).build());
        assertEquals(List.of(Role.NODE, Role.ENDPOINT),
            Rosters.entries(n1.roster(), entry -> true).stream().map(RosterEntry::getRole).toList());
    }

    @Test
    void aRestoredImageRevivesNoToken() throws IOException {
        final JoinToken token = n1.token(Role.NODE, 1);
        final MemberRecord image = n1.disk;
        world.add().join(token);
        world.nowMs += 1000;
        n1.disk = image;
        n1.restart();
        assertRefused("has just started", () -> world.add().join(token));
        world.settle();
        assertRefused("used by n2", () -> world.add().join(token));
    }

    @Test
    void aMemberThatWasAwayForYearsRecognisesNewNodesWhoseSponsorsAreGone() throws IOException {
        final Computer n2 = world.joined(n1, Role.NODE);
        n2.isUp = false;
        final Computer n3 = world.joined(n1, Role.NODE);
        final Computer n4 = world.joined(n3, Role.NODE);
        n1.isUp = false;
        n3.isUp = false;
        world.nowMs += TimeUnit.DAYS.toMillis(3000);
        n2.restart();
        world.settle();
        assertTrue(n2.accepts(n4) && n4.accepts(n2) && n2.disk.getLink().getExpiresMs() > world.nowMs);
    }

    @Test
    void aRemovedNodeCanAdmitNobodyAndHearsWhy() throws IOException {
        final Computer n2 = world.joined(n1, Role.NODE);
        n1.updateRoster(roster -> Rosters.withoutName(roster, "n2"));
        n1.isUp = false;
        final Computer friend = world.joined(n2, Role.NODE);
        n1.restart();
        world.settle();
        assertFalse(n1.accepts(friend) || n1.accepts(n2));
        assertRefused("n2 was removed", () -> RosterMember.entryOf(n2.disk));
    }

    @Test
    void anOpenClusterClosesWhenAllItsMembersHaveStartedOrAreRemoved() throws IOException {
        final Computer first = world.found("n2", "n3", "gone");
        first.member.started(Optional.empty(), Optional.empty());
        final Computer second = world.joined(first, Role.NODE);
        assertEquals(List.of("n3", "gone"), first.roster().getAwaitedList());
        second.member.started(Optional.empty(), Optional.empty());
        first.updateRoster(roster -> Rosters.withoutName(roster, "gone"));
        world.settle();
        assertEquals(List.of(), second.roster().getAwaitedList());
    }

    @Test
    @Tag("full")
    void noMangledRequestOfAStrangerFailsOrChangesTheRoster() throws IOException {
        final JoinToken token = n1.token(Role.NODE, 1);
        final Computer other = new RosterWorld(2).found();
        final List<Request> valid = List.of(Request.newBuilder().setApplication(world.add().application().toBuilder()
                .setSecret(token.secret()).setClockMs(world.nowMs).addServerAuthorities(token.secret())).build(),
            Request.newBuilder().setRoster(Rosters.merge(n1.roster(), other.roster(), 0)).setClaimedToken(token.id()).setClaimant("x")
                .build());
        final MemberRecord before = n1.disk;
        int unparsed = 0;
        for (int nth = 0; nth < REQUESTS; nth++) {
            try {
                final Request request = Request.parseFrom(JoinTokenTest.mangled(valid.get(nth % 2).toByteArray(), world.random));
                final Reply reply = n1.sponsor.answer(other.shown(), request);
                if (reply.getVerdict() == Reply.Verdict.GRANTED) {
                    assertEquals(token.secret(), request.getApplication().getSecret());
                    assertTrue(Rosters.isName(request.getApplication().getName()));
                    n1.disk = before;
                } else {
                    assertTrue(n1.disk.equals(before) && !reply.hasRoster() && !reply.getReason().isEmpty());
                }
            } catch (final InvalidProtocolBufferException refused) {
                unparsed++;
            }
        }
        assertTrue(unparsed > 0 && unparsed < REQUESTS * 0.9, unparsed + " were not parsed");
    }
}
