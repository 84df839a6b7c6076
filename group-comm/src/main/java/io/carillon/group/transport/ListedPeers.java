// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.transport;

import java.util.Set;

/**
 * What a cluster's own list of members adds to the addresses that the operator has configured.
 *
 * @param members are looked for like configured addresses.
 * @param removed are no longer looked for, even if they are configured, unless a member has that address now.
 * @param isComplete whether it has all members. Other configured addresses are then still tried, but nobody is missed there.
 */
public record ListedPeers(Set<PeerAddress> members, Set<PeerAddress> removed, boolean isComplete) {
    public static final ListedPeers NONE = new ListedPeers(Set.of(), Set.of(), false);
}
