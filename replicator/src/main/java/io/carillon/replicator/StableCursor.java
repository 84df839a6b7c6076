// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.LogEntry;
import io.carillon.group.MemberId;
import io.carillon.group.RingView;
import io.carillon.group.ViewReader;
import io.carillon.replicator.members.AddressPlan;
import io.carillon.replicator.members.MemberState;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.sst.StateTransfer;
import io.carillon.sst.TransferMessage;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.WsrepStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first cursor on the log: keeps the group's state up to what is stable, and ticks off this node's own entries.
 * Says nothing to the application but answers to calls.
 */
final class StableCursor {
    private static final Logger LOG = LoggerFactory.getLogger(StableCursor.class);

    private final ReplicatorContext node;
    private final ViewReader views;
    private final Membership membership;
    private final DeliveryControl feed;
    private final StateTransfer transfer;
    private final LocalStateAnnouncer ownState;
    private final WriteSetSender sender;
    private final Ballot ballot;
    private final FlowControl flow;
    private final OutcomeInquiries outcomes;
    private final LogEntry entry = new LogEntry();
    /** As the others hear it from this node in the next view. */
    private MemberId writerTold = MemberId.NONE;
    /** Entries of the present view are of a newer version. */
    private boolean skips;

    StableCursor(final ReplicatorContext node, final ViewReader views, final Membership membership, final DeliveryControl feed,
    final LocalStateAnnouncer ownState,
        final WriteSetSender sender, final Ballot ballot, final FlowControl flow, final OutcomeInquiries outcomes) {
        this.node = node;
        this.views = views;
        this.membership = membership;
        this.feed = feed;
        this.ownState = ownState;
        this.sender = sender;
        this.ballot = ballot;
        this.flow = flow;
        this.outcomes = outcomes;
        transfer = feed.transfer();
    }

    /** Takes everything that is stable. */
    void advance() {
        while (node.progress.stateCursor < node.progress.stableIndex && node.log().read(node.progress.stateCursor + 1, entry)) {
            node.progress.stateCursor++;
            node.progress.stableSeqno = entry.seqno;
            switch (entry.kind) {
                case VIEW -> view();
                case CONFIG -> node.state.config(views.read(entry));
                case WRITE_SET -> {
                    if (node.isOwn(entry)) {
                        if (ReplicatorContext.isIsolated(entry) && !node.local.isStockMySql()) { // MySQL isolates only its turns
                            node.ddlOutcomes.ownDdl(entry.seqno);
                        }
                        sender.writeSetStable(entry.originSeq);
                        ownState.wrote();
                    }
                }
                case FRAGMENT -> {
                    if (node.isOwn(entry)) {
                        sender.fragmentStable(entry.originSeq);
                    }
                }
                case CONTROL -> control();
            }
        }
        if (!node.state.writer().equals(writerTold) && node.local.session != null) {
            writerTold = node.state.writer();
            node.group.info(node.local.info());
        }
    }

    private void view() {
        final RingView view = views.read(entry);
        node.state.view(view);
        // Its VIEW entry may never be delivered here: a snapshot may be of a later time.
        for (final MemberState member : node.state.members()) {
            feed.delivery().conflicts().member(member.session(), member.name());
        }
        skips = false;
        node.groupUuid = view.group();
        ballot.view();
        flow.view(node.now());
        node.eviction.view(view);
        node.ddl.view(view);
        node.ddlOutcomes.orderAgain();
        node.failures.sayAgain();
        node.archive.view();
        node.room.view();
        node.locks.view(view);
        ownState.view();
        if (node.handover != null) {
            node.handover.view();
        }
        if (view.contains(node.self())) {
            membership.primaryView(view);
        } else {
            transfer.missedView(node.now());
        }
    }

    private void control() {
        final MemberId from = new MemberId(entry.originMsb, entry.originLsb);
        final boolean own = node.isOwn(entry);
        final long index = entry.index;
        final SubmissionQueue.Tag tag = own ? node.offers.ordered(entry.originSeq) : null;
        final long call = tag instanceof SubmissionQueue.Tag.Message m ? m.call() : SubmissionQueue.NOBODY;
        final Control control = node.codec.decode(node.state.protocol(), entry.payload, 0, entry.payload.capacity());
        boolean counted = true;
        node.state.at(index);
        switch (control) {
            case null -> skipped(index, from);
            case Control.Transfer(TransferMessage.StateRequest c) -> stateRequest(from, c, own);
            case Control.Transfer(TransferMessage.Joined c) -> {
                node.state.joined(from, c);
                if (c.joiner().equals(node.self())) {
                    transfer.donorSays(from, new TransferMessage.Gives(c.joiner(), c.session(), Math.min(c.code(), 0)), node.now());
                }
                transfer.membersChanged(node.now());
                node.answer(call, WsrepStatus.OK, "");
            }
            case Control.Transfer(TransferMessage.Gives c) -> {
                node.state.gives(from, c);
                transfer.donorSays(from, c, node.now());
            }
            case Control.Synced c -> {
                counted = node.state.synced(from);
                if (own && !counted && node.state.member(from) != null && node.state.member(from).state() == NodeState.DONOR) {
                    feed.syncedTooLate(index);
                }
            }
            case Control.Behind c -> counted = behind(from);
            case Control.Slow c -> {
                node.state.slow(from, c.on());
                ballot.fewerVote();
            }
            case Control.Evict c -> evict(from, c);
            case Control.Desync c -> {
                counted = node.state.desync(from, c.on()) || !c.on();
                node.answer(call, counted ? WsrepStatus.OK : WsrepStatus.TRX_FAIL, counted ? "" : "a node without data cannot desync");
            }
            case Control.Drain c -> node.drains.ordered(c, own);
            case Control.Serves c -> node.state.serves(from, c);
            case Control.Addresses c -> node.state.addresses(from, new AddressPlan(c.plan()));
            case Control.ReadOnly c -> node.state.readOnly(from, c.on());
            case Control.Term c -> {
                counted = node.state.term(from, c);
                if (node.handover != null) {
                    node.handover.ordered(from, c, counted);
                }
            }
            case Control.Ddl c -> node.ddl.ordered(from, c);
            case Control.DdlRelease c -> node.ddl.ordered(from, c);
            case Control.DdlFailed _, Control.Altered _ -> node.answer(call, WsrepStatus.OK, "");
            case Control.RoundVote c -> ballot.vote(from, c);
            case Control.VoteResult c -> ballot.result(c);
            case Control.Failed c -> {
                node.failures.ordered(from, c);
                transfer.membersChanged(node.now());
            }
            case Control.Position c -> node.state.position(from, c.released());
            case Control.StateIs c -> {
                node.state.correct(from, c);
                transfer.membersChanged(node.now());
            }
            case Control.Transfer(TransferMessage.VerdictsRequest c) -> {
                final MemberState answers = firstWithData(from);
                if (answers != null) {
                    feed.choose(index, answers.id(), from, Gtid.UNDEFINED_UUID, null);
                }
                if (own) {
                    transfer.verdicts().requestOrdered(answers);
                }
            }
            case Control.Transfer(TransferMessage.Verdicts c) -> {
                if (c.joiner().equals(node.self())) {
                    transfer.verdictsCame(c);
                }
            }
            case Control.Outcome c -> node.ddl.ordered(c);
            case Control.Withdraw _ -> {
            }
            case Control.Fence c -> {
                node.ddl.fenced(c);
                if (node.fences.ordered(from, c)) {
                    outcomes.holds(c, index);
                }
            }
            case Control.ArchiveBid c -> node.archive.ordered(from, c);
            case Control.Archived c -> node.archive.ordered(index, c);
            case Control.Lock c -> node.locks.ordered(index, from, c);
            case Control.Disks c -> node.room.ordered(from, c.room());
            case Control.Flow c -> flow.flow(from, c, node.now());
        }
        if (own && node.state.member(from) != null) {
            ownState.ordered(control, counted);
        }
        ballot.statesMayHaveChanged();
    }

    private void evict(final MemberId from, final Control.Evict evict) {
        final MemberState sender = node.state.member(from);
        final String by = sender == null ? from.toString() : sender.name();
        if (node.eviction.ordered(by, evict)) {
            membership.evicted("at " + by);
        }
    }

    private boolean behind(final MemberId from) {
        final boolean counted = node.state.behind(from);
        if (counted) {
            LOG.info("{} is too slow: excluded from flow control until it has caught up", node.state.member(from).name());
            ballot.fewerVote();
        }
        return counted;
    }

    /** Once a view: a node that was rolled back meets many in the log. */
    private void skipped(final long index, final MemberId from) {
        if (!skips) {
            LOG.info("Entry {} of member {} is skipped, like all entries of a newer protocol version", index, from);
        }
        skips = true;
    }

    private void stateRequest(final MemberId from, final TransferMessage.StateRequest request, final boolean own) {
        final long index = entry.index;
        final long seqno = entry.seqno;
        transfer.donation().asked(from);
        final MemberState donor = node.state.stateRequest(from, request);
        if (donor != null) {
            feed.choose(index, donor.id(), from, node.state.member(from).session(), request.request());
            if (donor.id().equals(node.self()) && node.local.hasData()) {
                node.local.desynced(); // else it would correct the record of it as donor: as it does where it has no data to give any more
            }
        }
        if (own) {
            transfer.ownRequestOrdered(index, seqno, donor, node.now());
        }
    }

    /** Who answers {@code joiner}: the same on all members. The first in sync, else the first with data; null for nobody. */
    private MemberState firstWithData(final MemberId joiner) {
        MemberState first = null;
        for (final MemberState member : node.state.members()) {
            final boolean isFirst = first == null || member.state() == NodeState.SYNCED && first.state() != NodeState.SYNCED;
            if (isFirst && member.hasData() && !member.id().equals(joiner)) {
                first = member;
            }
        }
        return first;
    }
}
