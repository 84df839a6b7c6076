// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

/**
 * How a restarted member waits for the others after a total outage (docs/internals/ring.md, section 12).
 *
 * @param waitNs how long a majority waits for the missing members.
 * @param waitsForAll whether it waits without a limit instead.
 */
public record OutagePolicy(long waitNs, boolean waitsForAll) {
    /** A majority continues at once. */
    public static final OutagePolicy NO_WAIT = new OutagePolicy(0, false);
}
