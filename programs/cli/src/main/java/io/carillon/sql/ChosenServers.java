// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import java.util.List;

/**
 * The servers at which a command logs in first.
 *
 * @param identity the wsrep_gcomm_uuid of the node from whose configuration the address was derived; empty if it was not derived.
 */
public record ChosenServers(List<ServerAddress> addresses, String identity) {
    public ChosenServers(final List<ServerAddress> addresses) {
        this(addresses, "");
    }

    /** An option file may have changed since the server's start, and a path means something else outside of the server's container. */
    public void requireIdentity(final String answered) throws StepFailure {
        if (!identity.isEmpty() && !identity.equals(answered)) {
            throw new StepFailure("the server at " + addresses.getFirst() + " is not that of the chosen node. Name the node's server on "
                + "the command line, as HOST[:PORT] or by the path of its socket");
        }
    }
}
