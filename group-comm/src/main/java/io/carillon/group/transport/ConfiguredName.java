// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.transport;

import java.util.List;

/**
 * A host name in the list of addresses. It may stand for several nodes, as the name of a headless service in Kubernetes does, so the
 * {@link AddressBook} has an entry for each of its addresses.
 *
 * <p><b>Threading:</b> the loop's thread.
 */
public final class ConfiguredName {
    final PeerAddress name;
    /** The addresses that the last successful look-up found. */
    List<AddressEntry> entries = List.of();
    boolean isBeingLookedUp;
    boolean wasLookedUp;
    long nextNs;
    /** Why the last look-up found nothing; empty if it succeeded. */
    String failure = "not tried yet";

    ConfiguredName(final PeerAddress name, final long nowNs) {
        this.name = name;
        nextNs = nowNs;
    }
}
