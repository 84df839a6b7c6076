// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.members;

import io.carillon.group.MemberId;
import io.carillon.wsrep.NodeState;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * To which member all endpoints send writes. The same on all members, since only what the order says counts. It stays as long as it can:
 * each change moves all clients. Whoever comes back comes last.
 */
final class WriterRule {
    /** A donor may be slow, or take no writes at all: only where nobody else is left. */
    private static final Comparator<MemberState> BEST = Comparator.comparing((MemberState member) -> member.state() != NodeState.SYNCED)
        .thenComparingLong(member -> member.inSyncSince).thenComparing(MemberState::id);

    private WriterRule() {
    }

    /** The writer after {@code before}; {@link MemberId#NONE}: there is none. */
    static MemberId writer(final MemberId before, final List<MemberState> members) {
        final List<MemberState> fit = members.stream().filter(WriterRule::isFit).toList();
        // Other endpoints reach a server only through the one beside it.
        final List<MemberState> reached = preferring(member -> !member.endpoint.isEmpty(), fit);
        // Where all servers are read-only, clients still read, and a write gets the server's own error.
        final List<MemberState> writable = preferring(member -> !member.isReadOnly, reached);
        // The writer address is where the writer is.
        final List<MemberState> candidates = preferring(member -> !member.addresses.isNone(), writable);
        if (candidates.stream().anyMatch(member -> member.id.equals(before))) {
            return before;
        }
        return candidates.stream().min(BEST).map(MemberState::id).orElse(MemberId.NONE);
    }

    /** Who runs the scheduler's events: the writer. During a move to MySQL only the members with MariaDB have the events. */
    static MemberId eventRunner(final MemberId writer, final List<MemberState> members) {
        return writer(writer, preferring(member -> isFit(member) && !member.isStockMySql(), members));
    }

    private static List<MemberState> preferring(final Predicate<MemberState> wanted, final List<MemberState> members) {
        return members.stream().anyMatch(wanted) ? members.stream().filter(wanted).toList() : members;
    }

    static boolean isFit(final MemberState member) {
        return member.inSyncSince >= 0 && !member.isDraining && !member.isLost;
    }

    /** Whom those name who take part in a view: the one who has heard most of the order knows best. */
    static MemberId lastKnown(final List<MemberState> members) {
        MemberState best = null;
        for (final MemberState member : members) {
            final boolean knows = !member.info.routing().writer().equals(MemberId.NONE);
            if (knows && (best == null || member.info.asOf() > best.info.asOf())) {
                best = member;
            }
        }
        return best == null ? MemberId.NONE : best.info.routing().writer();
    }
}
