// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.members;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * Which moving addresses a member can hold. Members share addresses only if their plans are equal, so a mistake in one configuration file
 * cannot give an address two holders.
 *
 * @param code a digest of the addresses, with the number of reader addresses in its lowest byte; 0: the member holds no addresses.
 */
public record AddressPlan(int code) {
    public static final AddressPlan NONE = new AddressPlan(0);
    public static final int READERS_MAX = 0xFF;

    /** {@code description} names all addresses, in an order that is the same on every node. */
    public static AddressPlan of(final String description, final int readers) {
        final int digest = UUID.nameUUIDFromBytes(description.getBytes(StandardCharsets.UTF_8)).hashCode();
        return new AddressPlan((digest << Byte.SIZE | Integer.MIN_VALUE) + readers);
    }

    public boolean isNone() {
        return code == 0;
    }

    /** The writer address has slot 0, and the reader addresses follow it. */
    public int slots() {
        return isNone() ? 0 : 1 + (code & READERS_MAX);
    }
}
