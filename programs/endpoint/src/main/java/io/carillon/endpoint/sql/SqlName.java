// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import java.nio.charset.StandardCharsets;

/** A table, view or routine that a text names. {@code schema} is the default schema where the text gives none. */
public record SqlName(String schema, String name, Access access) {
    private static final long PRIME = 0x9E3779B97F4A7C15L;
    private static final long NOT_ASCII = 0x5BD1E995L;
    private static final int ACCESS_MASK = 3;
    private static final Access[] ACCESSES = Access.values();

    /** What the text does with the name. */
    public enum Access {
        /** A table or view is read. */
        READ,
        /** A table or view may be written, so its triggers may fire. */
        WRITTEN,
        /** A procedure, a stored function or a package is called. */
        CALLED,
        /** A function of the server is called. A server that lacks the function calls a stored function of that name. */
        BUILT_IN
    }

    /** A hash of all three parts, which is never 0. Names that differ only in case have the same key. */
    public long key() {
        return key(hash(schema), hash(name), access);
    }

    public SqlName with(final Access other) {
        return new SqlName(schema, name, other);
    }

    /** The access that is part of {@code key}. */
    public static Access access(final long key) {
        return ACCESSES[(int) key & ACCESS_MASK];
    }

    static long key(final long schemaHash, final long nameHash, final Access access) {
        final long mixed = (Long.rotateLeft(schemaHash, 29) * PRIME ^ nameHash) * PRIME;
        return (mixed ^ mixed >>> 32) << 3 | ACCESS_MASK + 1 | access.ordinal();
    }

    static long hash(final String identifier) {
        final byte[] bytes = identifier.getBytes(StandardCharsets.UTF_8);
        return hash(bytes, 0, bytes.length);
    }

    /** All identifiers that are not ASCII have one hash, because their bytes depend on the client's character set. */
    static long hash(final byte[] text, final int from, final int to) {
        long hash = 0;
        for (int index = from; index < to; index++) {
            final byte character = text[index];
            if (character < 0) {
                return NOT_ASCII;
            }
            if (character != '`' && character != '"') { // a quoted name has these twice
                hash = (Long.rotateLeft(hash, 5) ^ (character | 0x20)) * PRIME;
            }
        }
        return hash;
    }
}
