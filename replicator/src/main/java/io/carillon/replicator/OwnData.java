// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.DataGuard;
import io.carillon.group.GroupOrigin;
import io.carillon.group.RingView;
import io.carillon.replicator.members.DataAtStart;
import io.carillon.replicator.members.MemberInfo;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.LastView;
import io.carillon.wsrep.NodePhase;
import io.carillon.wsrep.PositionStore;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data of this node's server, and whose snapshot may replace it. The rule is applied here, where the data is, so it holds however
 * another cluster came about (docs/internals/replication.md, "Data of another cluster").
 */
final class OwnData implements DataGuard {
    private static final int NAMED_DATABASES_MAX = 5;
    /** MariaDB's own suites install tables on each node, and expect a snapshot to replace them. */
    private static final boolean IS_DISPOSABLE = Boolean.getBoolean("carillon.data.disposable");

    private final ReplicatorContext node;
    /** The cluster for whose snapshot an operator has given the data up. */
    private @Nullable UUID discardedFor;
    private OptionalLong keptUpTo = OptionalLong.empty();
    private boolean hadTablesAtStart;
    private Gtid positionAtStart = Gtid.UNDEFINED;

    OwnData(final ReplicatorContext node) {
        this.node = node;
    }

    private PositionStore store() {
        return node.local.session.positions();
    }

    /** The node is about to look for its group. */
    void connects() {
        discardedFor = store().discardedFor();
        keptUpTo = store().keptUpTo();
        if (node.progress.position.isDefined() && node.progress.position.uuid().equals(discardedFor)) {
            keep(); // MySQL restarts with its snapshot
        }
        hadTablesAtStart = discardedFor == null && store().hasUserTables();
        positionAtStart = node.progress.position.isDefined() ? node.progress.position : node.local.session.state();
    }

    /** A snapshot is asked for. The log may have nothing of the databases that it replaces, so they get a report of their own. */
    void snapshotRequested() {
        final GroupOrigin own = GroupOrigin.of(positionAtStart.uuid());
        final boolean isFoundersCopy = own.family() == GroupOrigin.of(node.groupUuid).family() && node.log().baseIndex() == 0
            && node.log().baseSeqno() == positionAtStart.seqno();
        if (hadTablesAtStart && positionAtStart.isDefined() && !positionAtStart.uuid().equals(node.groupUuid) && !isFoundersCopy) {
            node.group.losses().superseded(positionAtStart, node.groupUuid);
        }
        positionAtStart = Gtid.UNDEFINED;
    }

    /** The server has the group's data. */
    void fed() {
        keep();
        if (keptUpTo.isPresent()) {
            keepUpTo(OptionalLong.empty());
        }
        noteView(node.group.view());
    }

    /** Leaves with the data which side of a split it is of. */
    void noteView(final @Nullable RingView view) {
        if (view != null && view.primary() && node.application != null && node.lifecycle.is(NodePhase.FEEDING)) {
            store().noteView(new LastView(view.group(), view.seqno(), view.epoch()));
        }
    }

    /** The data is not, or no longer, given up. */
    void keep() {
        if (discardedFor != null) {
            store().discardFor(null);
            discardedFor = null;
        }
    }

    @Nullable UUID discardedFor() {
        return discardedFor;
    }

    void discardFor(final UUID group) {
        store().discardFor(group);
        discardedFor = group;
    }

    /** See {@link PositionStore#keptUpTo}. */
    OptionalLong keptUpTo() {
        return keptUpTo;
    }

    void keepUpTo(final OptionalLong seqno) {
        store().keepUpTo(seqno);
        keptUpTo = seqno;
    }

    /** The cluster that the data is of, also where its position is lost; null if nothing names one. */
    @Nullable UUID cluster() {
        return Stream.of(node.saved.uuid(), node.group.loggedGroup(), node.local.session.state().uuid())
            .filter(group -> group != null && !group.equals(Gtid.UNDEFINED_UUID)).findFirst().orElse(null);
    }

    @Override
    public boolean mayJoin(final UUID group) {
        if (discardedFor != null) {
            return group.equals(discardedFor);
        }
        if (IS_DISPOSABLE) {
            return true;
        }
        final UUID own = cluster();
        if (own == null) {
            // A server that waits for the snapshot of an earlier sidecar has a part of that snapshot.
            return node.local.session.awaitsSnapshot() || !store().hasUserTables();
        }
        return group.equals(own) || GroupOrigin.of(group).supersedes(GroupOrigin.of(own)) || hasNothingToLose();
    }

    /** An operator who has deleted all files may have left the directories of the databases. */
    private boolean hasNothingToLose() {
        return node.saved.uuid().equals(Gtid.UNDEFINED_UUID) ? !store().hasUserTables() : store().databases().isEmpty();
    }

    @Override
    public UUID nameGroup(final UUID drawn, final Instant now) {
        if (!store().hasUserTables()) {
            return GroupOrigin.first(GroupOrigin.Kind.EMPTY, now, drawn);
        }
        final UUID own = cluster();
        return own == null ? GroupOrigin.first(GroupOrigin.Kind.DATABASES, now, drawn) : GroupOrigin.of(own).successor(now, drawn);
    }

    @Override
    public @Nullable String waitsFor() {
        return node.dataWait.text();
    }

    /** Tells whether a database server has no databases of users, whatever {@code grastate.dat} beside them claims. */
    boolean isEmptyServer() {
        return !node.local.product.isEmpty() && store().isKept() && store().databases().isEmpty();
    }

    /** What this member tells the others of its data. */
    DataAtStart atStart() {
        if (!node.lifecycle.is(NodePhase.CONNECTING)) {
            return DataAtStart.UNSAID;
        }
        final Gtid position = node.progress.position;
        return position.isDefined() ? new DataAtStart(position.seqno()) : hadTablesAtStart ? DataAtStart.TABLES : DataAtStart.NOTHING;
    }

    /** What the node has, as the object of a sentence for an operator. */
    String text() {
        final List<String> names = store().databases();
        final int unnamed = names.size() - NAMED_DATABASES_MAX;
        final String databases = names.isEmpty() ? "no databases" : (names.size() == 1 ? "the database " : "the databases ")
            + names.stream().limit(NAMED_DATABASES_MAX).map(MemberInfo::printable).collect(Collectors.joining(", "))
            + (unnamed > 0 ? " and " + unnamed + " more" : "");
        final UUID own = cluster();
        if (own == null) {
            return databases + (names.isEmpty() ? "" : " of no known cluster");
        }
        final long seqno = Math.max(node.progress.position.seqno(), node.progress.released);
        return databases + (seqno < 0 ? " in" : " at seqno " + seqno + " of") + " cluster " + own + ", " + GroupOrigin.of(own).text();
    }
}
