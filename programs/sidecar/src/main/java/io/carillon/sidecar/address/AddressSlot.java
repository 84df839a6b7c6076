// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.address;

import io.carillon.replicator.members.AddressLease;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The addresses that move together, and their lease: keeps them on this machine exactly as long as the lease is valid. */
final class AddressSlot {
    private static final Logger LOG = LoggerFactory.getLogger(AddressSlot.class);
    private static final long REFRESH_NS = 1_000_000_000L;
    /** A former holder that hangs answers ARP requests until its kernel removes the address, and announcements get lost. */
    private static final long ANNOUNCE_OFTEN_NS = 5_000_000_000L;
    private static final long OFTEN_NS = 200_000_000L;
    private static final long RARELY_NS = 10_000_000_000L;

    private final String role;
    private final List<DeviceAddress> addresses;
    private final NeighbourAnnouncer announcer;
    private final AddressLease lease = new AddressLease();
    private boolean isHeld;
    /** The last answer gave the addresses to another member, or to none. */
    private boolean isLost;
    private boolean mayHaveClients;
    private long takenNs;
    private long refreshedNs;
    private long announceAtNs;

    /** Removes what an earlier process has left. */
    AddressSlot(final String role, final List<DeviceAddress> addresses, final NeighbourAnnouncer announcer) throws IOException {
        this.role = role;
        this.addresses = addresses;
        this.announcer = announcer;
        mayHaveClients = true;
        remove();
    }

    boolean isHeld() {
        return isHeld;
    }

    /** Tells whether the addresses are on this machine, or about to be added. */
    boolean mayBeHeld() {
        return isHeld || !addresses.isEmpty() && lease.isValid(System.nanoTime());
    }

    /** See {@link AddressLease#answered}. */
    void answered(final long askedNs, final long assignedNs) {
        lease.answered(askedNs, assignedNs, System.nanoTime());
        isLost = assignedNs < 0;
    }

    /** The sidecar has gone, and will renew no lease. */
    void lost() {
        isLost = true;
    }

    /** Nanoseconds until {@link #giveUpIfDue} has work. */
    long leftNs() {
        return isHeld ? lease.leftNs(System.nanoTime()) : Long.MAX_VALUE;
    }

    /** If an answer is merely late, clients keep their connections: TCP bridges the moment until the address is back. */
    void giveUpIfDue() throws IOException {
        if (lease.isValid(System.nanoTime())) {
            return;
        }
        if (isLost) {
            disconnectClients();
        }
        if (isHeld) {
            remove();
            LOG.info("This node gives up the {} address {}{}", role, this, isLost ? "" : ": its sidecar has not proven a majority in time");
        }
    }

    void holdIfLeased() throws IOException {
        final long nowNs = System.nanoTime();
        if (!lease.isValid(nowNs) || addresses.isEmpty()) {
            return;
        }
        if (!isHeld || nowNs - refreshedNs >= REFRESH_NS) {
            refreshedNs = nowNs;
            add(nowNs);
        }
        if (nowNs - announceAtNs >= 0 && lease.isValid(System.nanoTime())) {
            announceAtNs = nowNs + (nowNs - takenNs < ANNOUNCE_OFTEN_NS ? OFTEN_NS : RARELY_NS);
            announce();
        }
    }

    private void add(final long nowNs) throws IOException {
        final boolean isNew = !isHeld;
        isHeld = true;
        mayHaveClients = true;
        for (final DeviceAddress address : addresses) {
            address.add();
        }
        if (isNew) {
            takenNs = nowNs;
            announceAtNs = nowNs;
            LOG.info("This node takes the {} address {}", role, this);
        }
    }

    private void announce() {
        for (final DeviceAddress address : addresses) {
            try {
                address.announce(announcer);
            } catch (final IOException e) {
                LOG.info("The address {} is announced later: {}", address, e.getMessage());
            }
        }
    }

    /** The process ends. */
    void end() throws IOException {
        disconnectClients();
        remove();
    }

    private void disconnectClients() throws IOException {
        if (mayHaveClients) {
            mayHaveClients = false;
            for (final DeviceAddress address : addresses) {
                address.disconnectClients();
            }
        }
    }

    private void remove() throws IOException {
        for (final DeviceAddress address : addresses) {
            address.remove();
        }
        isHeld = false;
    }

    @Override
    public String toString() {
        return addresses.stream().map(DeviceAddress::toString).collect(Collectors.joining(" and "));
    }
}
