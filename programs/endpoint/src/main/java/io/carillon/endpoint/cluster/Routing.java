// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cluster;

import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.WriterTerm;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Which member's server is for what. Functions of the view alone: endpoints that have the same one agree without talking. */
public final class Routing {
    private Routing() {
    }

    /**
     * Where sessions belong that may write: at the member whose term is open, or else at the one whose term comes next. Null while there is
     * no such member, or this endpoint does not reach it. {@link TermRule} says when a statement may be sent there.
     */
    public static @Nullable ClusterMember writer(final ClusterView view) {
        final ClusterMember next = nextWriter(view);
        final ClusterMember holder = next != null && view.term().phase() == WriterTerm.Phase.OPEN ? holder(view) : null;
        return holder != null && !holder.isLost() ? holder : next;
    }

    /** Whom the group names as the writer, whether its term has begun or not; null as with {@link #writer}. */
    public static @Nullable ClusterMember nextWriter(final ClusterView view) {
        return reached(view, view.writer());
    }

    /** Whose term it is; null as with {@link #writer}. */
    static @Nullable ClusterMember holder(final ClusterView view) {
        return reached(view, view.term().holder());
    }

    /** Tells whether a member other than the one with {@code session} could be the writer, and would not refuse writes. */
    public static boolean hasWritableOther(final ClusterView view, final UUID session) {
        return view.isPrimary() && view.term().phase() != WriterTerm.Phase.UNSUPPORTED && view.members().stream()
            .anyMatch(member -> !member.session().equals(session) && !member.isReadOnly() && isReader(member));
    }

    private static @Nullable ClusterMember reached(final ClusterView view, final String id) {
        if (!view.isPrimary()) {
            return null;
        }
        for (final ClusterMember member : view.members()) {
            if (member.id().equals(id)) {
                return isReached(member) ? member : null;
            }
        }
        return null;
    }

    /** As {@link #reader(ClusterView, long)}, the same for all clients of this endpoint; others have others. */
    public static @Nullable ClusterMember reader(final ClusterView view) {
        final ClusterMember self = view.self();
        return reader(view, self == null ? 0 : self.id().hashCode());
    }

    /**
     * Who answers a client's reads: the own server as long as it is in sync, else one of the others that are. {@code client} is any number
     * that stays with the client, so that it stays where it is, and clients are spread. The writer if nobody else is left; null: nobody.
     */
    public static @Nullable ClusterMember reader(final ClusterView view, final long client) {
        if (!view.isPrimary()) {
            return null;
        }
        final ClusterMember self = view.self();
        if (self != null && isReader(self)) {
            return self;
        }
        final List<ClusterMember> readers = view.members().stream().filter(Routing::isReader).toList();
        return readers.isEmpty() ? writer(view) : readers.get((int) Math.floorMod(client, (long) readers.size()));
    }

    /**
     * Whether the group goes on without the server that is known by {@code session}, so that its sessions need not wait for its answers: it
     * has left, ended or stands still, or the endpoint beside it does. A member is waited for as long as nobody could take its place.
     */
    public static boolean isLost(final ClusterView view, final UUID session) {
        for (final ClusterMember member : view.members()) {
            if (member.session().equals(session)) {
                return (member.isLost() || !isReached(member)) && nextWriter(view) != null;
            }
        }
        return view.isPrimary();
    }

    private static boolean isReader(final ClusterMember member) {
        return member.state() == NodeState.SYNCED && !member.isDraining() && !member.isLost() && isReached(member);
    }

    private static boolean isReached(final ClusterMember member) {
        return member.isSelf() || !member.endpoint().isEmpty();
    }
}
