// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

/** Flags of a write set, as bits of the wsrep API. */
public final class WriteSetFlags {
    public static final int TRX_END = 1;
    public static final int ROLLBACK = 1 << 1;
    public static final int ISOLATION = 1 << 2;
    public static final int PA_UNSAFE = 1 << 3;
    public static final int COMMUTATIVE = 1 << 4;
    public static final int NATIVE = 1 << 5;
    public static final int TRX_START = 1 << 6;
    public static final int TRX_PREPARE = 1 << 7;
    public static final int SNAPSHOT = 1 << 8;
    public static final int IMPLICIT_DEPS = 1 << 9;
    /**
     * Not of the API: a write set of the same origin that may be before this one held no locks any more, so conflicts with the origin's
     * own write sets count as well.
     */
    public static final int UNSHIELDED = 1 << 16;
    /** Not of the API: the keys are those of the plugin for stock MySQL. Without this and the next flag they are the server's own. */
    public static final int PLUGIN_KEYS = 1 << 17;
    /** Not of the API: the keys are those on which MySQL and MariaDB agree. */
    public static final int MIXED_KEYS = 1 << 18;
    /**
     * What the origin tells the other servers of its locks (docs/internals/locks.md). These bits travel in a probe, since release 1.0.0
     * takes a header that has them for malformed.
     */
    public static final int NOTES = 0x1F << 20;

    private WriteSetFlags() {
    }
}
