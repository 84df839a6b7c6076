// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.netty.channel.unix.DomainSocketAddress;
import java.util.UUID;

/**
 * Who answers for the password of a connection's first login. The provider, or the plugin for MySQL, learns it from the name to which the
 * endpoint binds its end of the Unix socket, and believes only a process of the server's own system user.
 */
public enum Vouching {
    /** The server judges the password. */
    NONE("carillon-relays-"),
    /** Another server has judged it, or the session is the endpoint's own. Nothing that a client has sent may answer this login. */
    BY_ENDPOINT("carillon-vouches-");

    private final String prefix;

    Vouching(final String prefix) {
        this.prefix = prefix;
    }

    /** An abstract name, which leaves no file. It is random, so that no other process can take it first. */
    DomainSocketAddress newName() {
        return new DomainSocketAddress('\0' + prefix + UUID.randomUUID());
    }
}
