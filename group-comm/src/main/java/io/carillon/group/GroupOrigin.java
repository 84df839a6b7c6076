// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group;

import java.time.Instant;
import java.util.UUID;

/**
 * When and from which data a group began. The group's UUID holds that, so it reaches every handshake, {@code grastate.dat} and backup, and
 * members of older versions pass it on unchanged (docs/internals/formats.md, "The UUID of a group").
 *
 * @param began to the second; 1970 if it is unknown.
 * @param family the same number in a group and in all groups that began from its data.
 */
public record GroupOrigin(Kind kind, Instant began, long family) {
    /** What the founder had. The order is that of the bits in the UUID. */
    public enum Kind {
        /** Galera or an older version named the group. */
        UNKNOWN,
        /** It had no databases. */
        EMPTY,
        /** It had databases that go back to a server without replication. */
        DATABASES,
        /** It had the databases of another group, which had not begun with {@link #DATABASES}. */
        DERIVED
    }

    /** RFC 9562 leaves the layout of this version to applications. */
    private static final int VERSION = 8;
    private static final long RANDOM_BITS = -1L << 39;
    private static final long SECONDS_MAX = (1L << 33) - 1;
    private static final int LOW_SECONDS = 10;
    private static final long LOW_MASK = (1 << LOW_SECONDS) - 1;

    public static GroupOrigin of(final UUID group) {
        final long bits = group.getMostSignificantBits();
        if (group.version() != VERSION) {
            return new GroupOrigin(Kind.UNKNOWN, Instant.EPOCH, group.getLeastSignificantBits());
        }
        final long seconds = ((bits & ~RANDOM_BITS) >>> 16 << LOW_SECONDS) | ((bits >>> 2) & LOW_MASK);
        return new GroupOrigin(Kind.values()[(int) (bits & 3)], Instant.ofEpochSecond(seconds), group.getLeastSignificantBits());
    }

    /** The UUID of a group that begins {@code now} from no other group's data; {@code drawn} gives its random bits. */
    public static UUID first(final Kind kind, final Instant now, final UUID drawn) {
        return new GroupOrigin(kind, now, drawn.getLeastSignificantBits()).uuid(drawn);
    }

    /** The UUID of a group that begins from this group's data. It is the younger one, whatever the founder's clock says. */
    public UUID successor(final Instant now, final UUID drawn) {
        final Instant earliest = began.plusSeconds(1);
        return new GroupOrigin(kind == Kind.DATABASES ? kind : Kind.DERIVED, now.isAfter(earliest) ? now : earliest, family).uuid(drawn);
    }

    private UUID uuid(final UUID drawn) {
        final long seconds = Math.clamp(began.getEpochSecond(), 0, SECONDS_MAX);
        return new UUID((drawn.getMostSignificantBits() & RANDOM_BITS) | (seconds >>> LOW_SECONDS << 16) | (VERSION << 12)
            | ((seconds & LOW_MASK) << 2) | kind.ordinal(), family);
    }

    /** Tells whether an operator began this group after {@code other}, from a backup or copy of that group's data. */
    public boolean supersedes(final GroupOrigin other) {
        return family == other.family && !began.isBefore(other.began) && (kind == Kind.DATABASES || kind == Kind.DERIVED);
    }

    /** A relative clause about the group, for an operator. */
    public String text() {
        return switch (kind) {
            case UNKNOWN -> "whose beginning is not recorded";
            case EMPTY -> "which began without databases at " + began;
            case DATABASES -> "which began with databases at " + began;
            case DERIVED -> "which began from the data of an earlier cluster at " + began;
        };
    }
}
