// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.node;

import io.carillon.group.transport.ChannelSecurity;
import io.carillon.wsrep.options.OptionException;
import io.carillon.wsrep.tls.TlsException;
import java.util.List;
import java.util.Optional;

/** Gives the option {@code carillon.trust} its effect. The sidecar has it, so that the embedded store needs none of its libraries. */
@FunctionalInterface
public interface TrustSource {
    TrustSource NONE = (member, cluster, addresses) -> {
        if (member.settings().options().trust().isPresent()) {
            throw new TlsException("carillon.trust works only in sidecars and arbitrators: use socket.ssl_cert and socket.ssl_key here");
        }
        return Optional.empty();
    };

    /** The member is about to look for its group at these addresses. Empty if it does not have the option. */
    Optional<ChannelSecurity> connects(GroupMember member, String cluster, List<String> addresses) throws OptionException, TlsException;
}
