// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.MemberId;
import io.carillon.group.RingMember;
import io.carillon.group.message.Configuration;
import io.carillon.group.transport.LinkGate;
import io.carillon.group.transport.LinkRefusal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Which nodes link. Nodes 1 to 3 are the group HOME, nodes 4 and 5 the group OTHER, unless a test says otherwise. */
final class GroupGateTest {
    private static final UUID HOME = new UUID(1, 1);
    private static final UUID OTHER = new UUID(2, 2);

    private long nowNs;
    private boolean hasTriedAll = true;

    private final class Node {
        final int number;
        final List<Integer> listed;
        final GroupGate gate;
        final List<String> warnings = new ArrayList<>();
        @Nullable Configuration latest;
        @Nullable UUID data;
        boolean isPrimary;

        Node(final int number, final Integer... listed) {
            this.number = number;
            this.listed = List.of(listed);
            gate = new GroupGate(id(number), "n" + number, listed.length > 0, nowNs,
                () -> new GroupGate.Situation(latest, data, isPrimary, here -> latest != null && latest.electorate().hasMajority(here)),
                (atNs, stranger, group, areBothInUse) -> warnings.add(stranger.node() + (areBothInUse ? " in use" : "")));
        }

        Node of(final UUID group, final int... voters) {
            latest = new Configuration(1, 1, group, 1, 1, "", Arrays.stream(voters)
                .mapToObj(voter -> new RingMember(id(voter), "n" + voter, 1, new byte[0])).toList(), List.of(), List.of());
            data = group;
            return this;
        }

        Node primary() {
            isPrimary = true;
            return this;
        }

        LinkGate.Caller seenBy(final Node other) {
            return new LinkGate.Caller(id(number), "n" + number, gate.claim(nowNs, listed.contains(other.number)),
                other.listed.contains(number));
        }

        boolean accepts(final Node other) {
            return gate.judge(nowNs, other.seenBy(this), hasTriedAll) == null;
        }
    }

    private static MemberId id(final int number) {
        return new MemberId(0, number);
    }

    /** Two handshakes, since a node may choose its group in the first. */
    private static boolean link(final Node one, final Node other) {
        one.accepts(other);
        other.accepts(one);
        final boolean isLinked = one.accepts(other) && other.accepts(one);
        if (isLinked) {
            one.gate.onLinked(id(other.number));
            other.gate.onLinked(id(one.number));
        }
        return isLinked;
    }

    @Test
    void membersOfOneGroupLinkWhateverTheirAddresses() {
        assertTrue(link(new Node(1, 8).of(HOME, 1, 2, 3), new Node(2, 9).of(HOME, 1, 2, 3)));
    }

    @Test
    void aNodeAtAMembersAddressIsRefusedAndWarnedOf() {
        final Node member = new Node(1, 2, 5).of(HOME, 1, 2).primary();
        final Node stranger = new Node(5, 4).of(OTHER, 4);
        assertFalse(link(member, stranger));
        assertEquals(List.of(), member.warnings, "a node that joins is refused for a moment, too");
        nowNs += GroupGate.PATIENCE_NS + 1;
        assertFalse(link(member, stranger));
        assertEquals("n5", member.warnings.getFirst());
        assertEquals("n1", stranger.warnings.getFirst());
    }

    @Test
    void aRestartedMemberDoesNotJoinAClusterThatHasAMembersAddress() {
        assertFalse(link(new Node(1, 2, 5).of(HOME, 1, 2, 3), new Node(5, 4).of(OTHER, 4, 5).primary()));
    }

    @Test
    void anEmptyNodeJoinsOnlyAClusterThatItLists() {
        final Node joiner = new Node(5, 4);
        assertFalse(link(new Node(1, 2, 5).of(HOME, 1, 2).primary(), joiner));
        assertTrue(link(new Node(4).of(OTHER, 4).primary(), joiner));
        assertTrue(link(new Node(6).of(OTHER, 4, 6).primary(), joiner), "it follows the chosen group to members that it does not list");
    }

    @Test
    void anEmptyNodePrefersTheClusterThatListsIt() {
        final Node joiner = new Node(2, 1, 5);
        final Node stranger = new Node(5, 4).of(OTHER, 4, 5).primary();
        hasTriedAll = false;
        assertFalse(link(joiner, stranger));
        assertTrue(link(joiner, new Node(1, 2, 5).of(HOME, 1).primary()));
        hasTriedAll = true;
        assertFalse(link(joiner, stranger));
    }

    @Test
    void anEmptyNodeDoesNotGuessBetweenTwoClusters() {
        final Node joiner = new Node(9, 1, 5);
        final List<Node> both = List.of(new Node(1, 2).of(HOME, 1).primary(), new Node(5, 4).of(OTHER, 5).primary());
        hasTriedAll = false;
        both.forEach(node -> assertFalse(link(joiner, node)));
        hasTriedAll = true;
        both.forEach(node -> assertFalse(link(joiner, node)));
    }

    @Test
    void aChoiceClosesTheLinksToOtherEmptyNodes() {
        final Node joiner = new Node(2, 1, 5);
        assertTrue(link(joiner, new Node(5, 4)));
        assertEquals(List.of(), joiner.gate.outdatedLinks());
        assertTrue(link(joiner, new Node(1, 2).of(HOME, 1).primary()));
        assertEquals(List.of(id(5)), joiner.gate.outdatedLinks());
    }

    @Test
    void aNodeOfAFormerHistoryJoinsTheGroupThatWasBegunInItsPlace() {
        assertTrue(link(new Node(2, 1, 4).of(HOME, 1, 2, 3), new Node(4, 1, 2).of(OTHER, 4).primary()), "the founder lists it");
        assertTrue(link(new Node(2, 1, 4).of(HOME, 1, 2, 3), new Node(4).of(OTHER, 4).primary()), "the founder lists nobody");
        assertTrue(link(new Node(2, 1).of(HOME, 1, 2, 3), new Node(1, 3).of(OTHER, 1).primary()), "the founder was a member");
    }

    @Test
    void aNodeWithoutALogOrWithoutDataJoinsTheClusterThatItLists() {
        final Node ofGalera = new Node(2, 4);
        ofGalera.data = HOME;
        assertTrue(link(ofGalera, new Node(4, 5).of(OTHER, 4).primary()));
        final Node emptied = new Node(2, 4).of(HOME, 1, 2, 3);
        emptied.data = null;
        assertTrue(link(emptied, new Node(4, 5).of(OTHER, 4).primary()));
    }

    @Test
    void aNodeStaysInAGroupThatCanGoOn() {
        final Node founder = new Node(4, 1, 2, 3).of(OTHER, 4).primary();
        assertFalse(link(new Node(2, 4).of(HOME, 2), founder), "it is the only voter");
        final Node withMajority = new Node(2, 3, 4).of(HOME, 1, 2, 3);
        assertTrue(link(withMajority, new Node(3, 2, 4).of(HOME, 1, 2, 3)));
        assertFalse(link(withMajority, founder));
        final Node returning = new Node(2, 1, 4).of(HOME, 1, 2, 3, 6, 7);
        assertTrue(link(returning, new Node(1, 2).of(HOME, 1).primary()));
        assertFalse(link(returning, founder));
    }

    @Test
    void aNodeThatRanBesideAGroupDoesNotJoinItWhenItLosesItsMajority() {
        final Node member = new Node(2, 1, 4).of(HOME, 1, 2).primary();
        final Node mistake = new Node(4, 1, 2).of(OTHER, 4).primary();
        assertFalse(link(member, mistake));
        nowNs += GroupGate.PATIENCE_NS + 1;
        member.isPrimary = false;
        assertFalse(link(member, mistake));
        member.isPrimary = true;
        assertFalse(link(member, mistake));
        assertEquals("n4 in use", member.warnings.getLast());
    }

    @Test
    void nodesOfAFormerHistoryJoinOneAfterTheOther() {
        final Node founder = new Node(4, 2, 3).of(OTHER, 4).primary();
        final Node first = new Node(2, 3, 4).of(HOME, 1, 2, 3);
        final Node second = new Node(3, 2, 4).of(HOME, 1, 2, 3);
        assertTrue(link(first, founder));
        assertTrue(link(second, founder));
        assertFalse(link(first, second));
        first.of(OTHER, 2, 4);
        assertTrue(link(first, second));
    }

    @Test
    void aChoiceEndsWhenTheChosenGroupIsGone() {
        final Node node = new Node(2, 3, 4).of(HOME, 1, 2, 3);
        assertTrue(link(node, new Node(4, 2).of(OTHER, 4).primary()));
        node.gate.onUnlinked(id(4));
        nowNs += GroupGate.PATIENCE_NS + 1;
        assertTrue(link(node, new Node(3, 2).of(HOME, 1, 2, 3)));
    }

    @Test
    void aFounderDoesNotJoinAClusterThatItLists() {
        final Node founder = new Node(2, 4).primary();
        founder.data = Configuration.NO_GROUP;
        assertFalse(link(founder, new Node(4, 2).of(OTHER, 4).primary()));
        assertEquals(GroupGate.Outcome.STAY, founder.gate.outcome());
    }

    @Test
    void theOnlyVoterStartsOverIfItsServerHasNoData() {
        final Node emptied = new Node(2, 4).of(HOME, 2).primary();
        emptied.data = null;
        assertFalse(link(emptied, new Node(4).of(OTHER, 4).primary()));
        assertEquals(GroupGate.Outcome.START_OVER, emptied.gate.outcome());
    }

    @Test
    void aPeerWithoutAClaimIsRefused() {
        assertEquals(LinkRefusal.GARBAGE, new Node(3, 1).gate.judge(nowNs, new LinkGate.Caller(id(1), "n1", null, true), true));
    }

    private GroupGate.Outcome refusedAsClone(final Node second, final Node member, final String twin) {
        nowNs += 2 * GroupGate.PATIENCE_NS + 1;
        second.gate.onRefusedAsClone(nowNs, member.seenBy(second), twin);
        return second.gate.outcome();
    }

    @Test
    void theSecondProcessOfAnIdEndsUnlessItIsMeantToBeAMember() {
        final Node member = new Node(1, 2).of(HOME, 1, 2, 3).primary();
        assertEquals(GroupGate.Outcome.END, refusedAsClone(new Node(3, 1).of(HOME, 1, 2, 3), member, "n3"));
        assertEquals(GroupGate.Outcome.NEW_ID, refusedAsClone(new Node(3, 1).of(HOME, 1, 2, 3), member, "copy"));
        assertEquals(GroupGate.Outcome.NEW_ID, refusedAsClone(new Node(2, 1).of(HOME, 1, 2, 3), member, "n2"));
    }

    @Test
    void aProcessThatHasBeenPrimaryKeepsItsId() {
        final Node original = new Node(2, 1).of(HOME, 1, 2, 3);
        original.gate.onPrimary();
        assertEquals(GroupGate.Outcome.STAY, refusedAsClone(original, new Node(1, 2).of(HOME, 1, 2, 3).primary(), "copy"));
    }
}
