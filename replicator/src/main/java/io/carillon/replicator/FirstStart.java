// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.EntryKind;
import io.carillon.group.GroupOrigin;
import io.carillon.group.LogEntry;
import io.carillon.group.MemberId;
import io.carillon.group.RingLog;
import io.carillon.group.RingMember;
import io.carillon.group.RingView;
import io.carillon.group.ViewReader;
import io.carillon.replicator.members.MemberState;
import io.carillon.wsrep.DataContents;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.PositionStore;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time from a founding until a second node has the founder's data. The founder's server has no position yet, and must start
 * from the data that it has, also after a crash (docs/internals/replication.md, "Beginning a group").
 */
final class FirstStart {
    private static final Logger LOG = LoggerFactory.getLogger(FirstStart.class);

    private final ReplicatorContext node;
    private final LogEntry entry = new LogEntry();
    private boolean hasAsked;

    FirstStart(final ReplicatorContext node) {
        this.node = node;
    }

    /** What the server has, if nothing says that its data was ever in a group; else null. */
    @Nullable DataContents contentsWithoutHistory() {
        final NodeSession session = node.local.session;
        final boolean hasHistory = session.isRunning() || session.state().isDefined() || !node.saved.uuid().equals(Gtid.UNDEFINED_UUID)
            || node.data.discardedFor() != null;
        return hasHistory ? null : session.positions().contents();
    }

    /** The founder, if the whole log shows that nobody else has voted or written since; else {@link MemberId#NONE}. */
    MemberId founder(final ViewReader views) {
        final RingLog log = node.log();
        MemberId founder = MemberId.NONE;
        for (long index = 1; index <= log.endIndex(); index++) {
            if (!log.read(index, entry) || entry.kind == EntryKind.WRITE_SET) {
                return MemberId.NONE;
            }
            if (entry.kind.isConfiguration()) {
                final RingView view = views.read(entry);
                final List<MemberId> voters = view.members().stream().filter(member -> member.weight() > 0).map(RingMember::id).toList();
                founder = index == 1 && isFirstView(view) ? voters.getFirst() : founder;
                if (!voters.equals(List.of(founder))) {
                    return MemberId.NONE;
                }
            }
        }
        return founder;
    }

    /** A database server that was told to begin a group is in the same place as one that a count has chosen. */
    private boolean isFirstView(final RingView view) {
        return view.reason().equals(RingView.FOUNDED_BY_COUNT) || (view.seqno() == 1 && !node.local.product.isEmpty());
    }

    /** Tells whether the whole log shows that no client has ever written to the group. */
    boolean isUnwritten() {
        return LongStream.rangeClosed(1, node.log().endIndex())
            .allMatch(index -> node.log().read(index, entry) && entry.kind != EntryKind.WRITE_SET);
    }

    /** Tells whether this node, which enters with {@code view}, begins the history from the data that its server has. */
    boolean beginsHere(final RingView view, final ViewReader views, final boolean isToldToBegin) {
        return !node.progress.position.isDefined() && founder(views).equals(node.self()) && !hasLostDatabases(view)
            && (isToldToBegin || isFoundingUnfinished(views))
            && view.members().stream().noneMatch(member -> !member.id().equals(node.self()) && MemberState.of(member).hasData());
    }

    /** An operator who empties a bootstrapped node after its server has run wants that node to join the other nodes. */
    private boolean isFoundingUnfinished(final ViewReader views) {
        return node.local.session.positions().isNeverAdopted()
            || (node.log().read(1, entry) && views.read(entry).reason().equals(RingView.FOUNDED_BY_COUNT));
    }

    /** Other nodes would give up their data for a group that began with databases, so an emptied founder must not continue that group. */
    private boolean hasLostDatabases(final RingView view) {
        final GroupOrigin.Kind origin = GroupOrigin.of(view.group()).kind();
        return (origin == GroupOrigin.Kind.DATABASES || origin == GroupOrigin.Kind.DERIVED)
            && !node.local.session.positions().hasUserTables();
    }

    /** Tells whether the founder's server has to wait for its system tables, and asks for them. */
    boolean awaitsInitialisation() {
        final PositionStore store = node.local.session.positions();
        if (store.contents() != DataContents.NOTHING) {
            hasAsked = false;
            return false;
        }
        if (!hasAsked) {
            hasAsked = true;
            LOG.info("This node begins the cluster, and waits until its data directory is initialised. Unless 'carillon run' does that,"
                + " stop the server, run mariadb-install-db, and start the server again");
            store.requestInitialisation();
        }
        return true;
    }
}
