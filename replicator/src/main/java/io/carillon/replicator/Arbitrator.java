// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.EntryKind;
import io.carillon.group.Group;
import io.carillon.group.GroupListener;
import io.carillon.group.LogEntry;
import io.carillon.group.MemberId;
import io.carillon.group.RingLog;
import io.carillon.group.RingView;
import io.carillon.group.ViewReader;
import io.carillon.replicator.members.AddressPlan;
import io.carillon.replicator.members.GroupState;
import io.carillon.replicator.members.MemberInfo;
import io.carillon.replicator.members.MemberState;
import io.carillon.replicator.members.RoutingFacts;
import io.carillon.replicator.members.ServerFacts;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.message.ControlCodec;
import io.carillon.sst.DonorChoice;
import io.carillon.sst.TransferMessage;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.DataContents;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.NodeState;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member without data (docs/operate.md, "Arbitrator"): it votes, and holds the log like the others, so that a majority with it has every
 * write set that was answered. It certifies and applies nothing. It may have a member make a backup.
 *
 * <p><b>Threading:</b> the engine's thread.
 */
public final class Arbitrator implements GroupListener {
    private static final Logger LOG = LoggerFactory.getLogger(Arbitrator.class);

    private final Group group;
    private final String name;
    private final int segment;
    private final ViewReader views;
    private final LogRetention retention;
    private final long logReach;
    private final Runnable left;
    private final GroupState state;
    private final ControlCodec codec = new ControlCodec();
    private final LogEntry entry = new LogEntry();
    private BackupRequest backup;
    private long epochAtJoin;
    /** Last entry taken; 0 before the group is entered. */
    private long cursor;
    private boolean primary;

    /**
     * One that is in no group yet.
     *
     * @param segment {@code gmcast.segment}.
     * @param logReach seqnos that the log keeps behind what every member with data has committed.
     * @param left runs when it has left in order.
     */
    public Arbitrator(final Group group, final String name, final int segment, final ViewReader views, final DonorChoice donorChoice,
        final LogRetention retention, final long logReach, final Runnable left) {
        this.group = group;
        this.name = name;
        this.segment = segment;
        this.views = views;
        this.retention = retention;
        this.logReach = logReach;
        this.left = left;
        state = new GroupState(donorChoice);
    }

    /** Has a member make a backup as soon as this one is in the group; before {@link #join}. */
    public void backup(final BackupRequest wanted) {
        backup = wanted;
    }

    /** Looks for the group at {@code addresses}, for as long as it takes; it never begins one. */
    public void join(final String clusterName, final List<String> addresses) {
        epochAtJoin = group.log().endEpoch();
        group.withoutHistory(DataContents.NO_SERVER);
        group.join(clusterName, addresses, false, -1, info());
    }

    /** It has no server: its session is its own id. */
    private byte[] info() {
        final MemberId self = group.self();
        return new MemberInfo(new UUID(self.msb(), self.lsb()), name, "", NodeState.UNDEFINED, 0, segment, -1, 0, cursor,
            ServerFacts.NO_SERVER, RoutingFacts.UNKNOWN, "").encode();
    }

    /** The cluster as the order says. */
    public ClusterView view() {
        return state.seenBy(group.self(), state.view() == null ? Gtid.UNDEFINED_UUID : state.view().group(), primary);
    }

    /** Once a second: drops what nobody needs any more. */
    public void tick() {
        if (backup != null) {
            backup.tick();
        }
        if (state.view() == null) {
            return;
        }
        final long needed = released() - logReach;
        final long index = needed > 0 ? group.log().indexOfSeqno(needed) : -1;
        if (index > 0) {
            retention.purge(Math.min(index, state.view().index() - 1));
        }
    }

    /** What every server has committed; where room is short what they were given, as each has it in its own log. */
    private long released() {
        return retention.isAlmostFull() && group.log().read(cursor, entry) ? entry.seqno : state.releasedByAll(0);
    }

    // ---- GroupListener

    @Override
    public void onStable(final long index) {
        if (cursor == 0 && !enter(index)) {
            return;
        }
        while (cursor < index && group.log().read(cursor + 1, entry)) {
            cursor++;
            switch (entry.kind) {
                case VIEW -> view(views.read(entry));
                case CONFIG -> state.config(views.read(entry));
                case CONTROL -> control();
                default -> {
                    // Write sets are held, and are nothing else here.
                }
            }
        }
    }

    /** What was stable before the first view with this member tells of earlier memberships. */
    private boolean enter(final long stable) {
        final RingLog log = group.log();
        final long epoch = log.epochAt(stable);
        final long first = epoch > epochAtJoin ? log.firstIndexOf(epoch) : -1;
        if (first < 0 || !log.read(first, entry) || entry.kind != EntryKind.VIEW || !views.read(entry).contains(group.self())) {
            return false;
        }
        cursor = first - 1;
        return true;
    }

    private void view(final RingView view) {
        state.view(view);
        if (!view.contains(group.self())) {
            return;
        }
        primary = true;
        group.promote(); // the log is complete, and there is nothing else to wait for
        if (backup != null) {
            backup.view(state);
        }
    }

    private void control() {
        final MemberId from = new MemberId(entry.originMsb, entry.originLsb);
        state.at(entry.index);
        switch (codec.decode(state.protocol(), entry.payload, 0, entry.payload.capacity())) {
            case Control.Position c -> state.position(from, c.released());
            case Control.StateIs c -> state.correct(from, c);
            case Control.Synced c -> state.synced(from);
            case Control.Behind c -> state.behind(from);
            case Control.Slow c -> state.slow(from, c.on());
            case Control.Evict c when Eviction.means(c, group) -> onEvicted();
            case Control.Evict c -> group.evict(c.member(), c.life());
            case Control.Desync c -> state.desync(from, c.on());
            case Control.Ddl c -> state.ddl(from, c);
            case Control.Drain c -> state.drain(c.member(), c.on());
            case Control.Serves c -> state.serves(from, c);
            case Control.Addresses c -> state.addresses(from, new AddressPlan(c.plan()));
            case Control.ReadOnly c -> state.readOnly(from, c.on());
            case Control.Term c -> state.term(from, c);
            case Control.Transfer(TransferMessage.StateRequest c) -> {
                final MemberState donor = state.stateRequest(from, c);
                if (backup != null && from.equals(group.self())) {
                    backup.ordered(donor);
                }
            }
            case Control.Transfer(TransferMessage.Joined c) -> {
                state.joined(from, c);
                if (backup != null && c.joiner().equals(group.self())) {
                    backup.ended(from, c.code());
                }
            }
            case Control.Transfer(TransferMessage.Gives c) -> {
                state.gives(from, c);
                if (backup != null && c.joiner().equals(group.self()) && !c.isUnderWay()) {
                    backup.ended(from, c.outcome());
                }
            }
            case null, default -> {
                // Of no interest to who has no data.
            }
        }
    }

    @Override
    public void onNotPrimary(final RingView view) {
        primary = false;
    }

    @Override
    public void onHistoryDiffers(final String what) {
        LOG.warn("The group's history is not the one in this log ({}): the log starts over", what);
        cursor = 0;
        epochAtJoin = state.view() == null ? epochAtJoin : state.view().epoch();
    }

    /** It offers nothing else. */
    @Override
    public void onRejected(final long originSeq, final long reason) {
        backup.rejected();
    }

    @Override
    public void onBatchEnd() {
        if (backup != null && primary) {
            backup.ask(group);
        }
    }

    @Override
    public void onEvicted() {
        LOG.info("This arbitrator is evicted by evs.evict: it leaves the group and exits");
        group.leave();
    }

    @Override
    public void onLeft() {
        left.run();
    }

    @Override
    public void onOrdered(final long index) {
        // Only what is stable counts.
    }

    @Override
    public void onBarrier(final long barrier, final long index) {
        throw new IllegalStateException("an arbitrator reads nothing");
    }
}
