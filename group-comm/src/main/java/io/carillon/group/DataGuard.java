// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group;

import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What the layer above decides because it knows the server's data (docs/internals/replication.md, "Data of another cluster"). The calls
 * come from within the ring or a handshake: the guard may read the group, and must not change it.
 */
public interface DataGuard {
    /** For a member without data. */
    DataGuard NONE = new DataGuard() { };

    /** Tells whether the node may join {@code group}, of which it has no log, and so lose its data to a snapshot. */
    default boolean mayJoin(final UUID group) {
        return true;
    }

    /** The UUID of a group that begins {@code now} from this node's data; see {@link GroupOrigin}. */
    default UUID nameGroup(final UUID drawn, final Instant now) {
        return GroupOrigin.first(GroupOrigin.Kind.EMPTY, now, drawn);
    }

    /** What the node waits for because of its own data or that of the others, for an operator; null if nothing. */
    default @Nullable String waitsFor() {
        return null;
    }
}
