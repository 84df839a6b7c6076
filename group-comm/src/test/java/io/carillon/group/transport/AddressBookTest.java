// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.AbsentPeer;
import io.carillon.group.MemberId;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A configured host name stands for all its addresses, which change. */
final class AddressBookTest {
    private static final long SECOND = 1_000_000_000L;

    private final AddressBook book = new AddressBook(TransportConfig.defaults());
    private final Set<MemberId> linked = new HashSet<>();
    private long nowNs;

    @BeforeEach
    void configure() {
        book.configure(new PeerAddress("db", 4567), nowNs);
    }

    private void resolves(final String... addresses) {
        nowNs += SECOND;
        book.onLookedUp(book.dueNames(nowNs).getFirst(), Stream.of(addresses).map(InetAddress::ofLiteral).toList(),
            addresses.length == 0 ? "no address" : "", false, nowNs);
    }

    private List<AddressEntry> due() {
        return book.due(nowNs, linked::contains);
    }

    private List<String> dueHosts() {
        return due().stream().map(entry -> entry.address.host()).toList();
    }

    private void answers(final AddressEntry entry, final int member) {
        book.onAnswered(entry, new MemberId(0, member), nowNs);
        linked.add(new MemberId(0, member));
    }

    @Test
    void theNameIsStillFollowedAfterItLedToThisNode() {
        resolves("10.0.0.1");
        due().getFirst().foundSelf();
        assertEquals(List.of(), dueHosts());
        resolves("10.0.0.1", "10.0.0.2", "10.0.0.3");
        assertEquals(List.of("10.0.0.2", "10.0.0.3"), dueHosts());
        answers(due().getFirst(), 2);
        assertEquals(List.of("db:4567 at 10.0.0.3, last try: not tried yet"), book.unlinked(linked::contains));
    }

    @Test
    void anAddressThatTheNameHasLostIsForgotten() {
        resolves("10.0.0.2");
        assertTrue(book.isConfigured(new PeerAddress("10.0.0.2", 4567)));
        resolves("10.0.0.9");
        assertEquals(List.of("10.0.0.9"), dueHosts());
        assertFalse(book.isConfigured(new PeerAddress("10.0.0.2", 4567)));
    }

    @Test
    void aFailedLookUpKeepsTheAddresses() {
        resolves();
        assertEquals(List.of("db:4567, last try: no address"), book.unlinked(linked::contains));
        resolves("10.0.0.2");
        resolves();
        assertEquals(List.of("10.0.0.2"), dueHosts());
    }

    @Test
    void oneFamilyOfAddressesIsEnough() {
        resolves("10.0.0.2", "fd00::2");
        answers(due().getFirst(), 2);
        assertEquals(List.of(), book.unlinked(linked::contains));
        assertTrue(book.hasTriedAll());
        linked.clear();
        assertEquals(2, book.unlinked(linked::contains).size());
    }

    @Test
    void allAreTriedOnlyWhenEachAddressHasAnsweredOrFailed() {
        assertFalse(book.hasTriedAll());
        resolves("10.0.0.2", "10.0.0.3");
        final List<AddressEntry> due = due();
        answers(due.get(0), 2);
        assertFalse(book.hasTriedAll());
        book.onFailed(due.get(1), "refused", nowNs);
        assertTrue(book.hasTriedAll());
    }

    @Test
    void theClustersListAddsMembersAndTakesRemovedOnesAway() {
        resolves("10.0.0.1");
        final PeerAddress second = new PeerAddress("10.0.0.2", 4567);
        book.list(new ListedPeers(Set.of(second), Set.of(), true), nowNs);
        assertEquals(List.of("10.0.0.1", "10.0.0.2"), dueHosts());
        due().forEach(entry -> book.onFailed(entry, "refused", nowNs - SECOND));
        assertEquals(List.of(false, true), book.absent(linked::contains).stream().map(AbsentPeer::isConfigured).toList());
        book.list(new ListedPeers(Set.of(second), Set.of(second, new PeerAddress("db", 4567)), true), nowNs);
        assertEquals(List.of("10.0.0.2"), dueHosts());
    }
}
