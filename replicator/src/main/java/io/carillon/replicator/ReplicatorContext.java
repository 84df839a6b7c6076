// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.Check;
import io.carillon.group.EntryKind;
import io.carillon.group.Group;
import io.carillon.group.LogEntry;
import io.carillon.group.MemberId;
import io.carillon.group.ProtocolRange;
import io.carillon.group.RingLog;
import io.carillon.group.RingView;
import io.carillon.replicator.archive.ArchiveDuty;
import io.carillon.replicator.members.GroupState;
import io.carillon.replicator.members.MemberInfo;
import io.carillon.replicator.members.ServerFacts;
import io.carillon.replicator.members.ServerViews;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.message.ControlCodec;
import io.carillon.replicator.message.FlatWriter;
import io.carillon.replicator.submission.CommitLatency;
import io.carillon.replicator.submission.OpenCalls;
import io.carillon.replicator.submission.RepeatableCalls;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.sst.DonorChoice;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.NodePhase;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.ReplicatedApplication;
import io.carillon.wsrep.View;
import io.carillon.wsrep.WriteSetFlags;
import io.carillon.wsrep.WriteSetLayout;
import io.carillon.wsrep.WsrepStatus;
import java.nio.ByteOrder;
import java.util.Comparator;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** What the parts of a replicator share. */
public final class ReplicatorContext {
    ReplicatorConfig config;
    final LongSupplier clock;
    final Lifecycle lifecycle = new Lifecycle();
    final Progress progress = new Progress();
    final LocalMember local = new LocalMember(this);
    final SubmissionQueue offers;
    final GroupState state;
    final Fences fences;
    final ArchiveDuty archive;
    final ControlCodec codec = new ControlCodec();
    final OpenCalls openCalls = new OpenCalls();
    final CommitLatency commitLatency = new CommitLatency();
    final RepeatableCalls repeatable = new RepeatableCalls();
    final SyncPoints syncPoints = new SyncPoints(this);
    final LockSide locks = new LockSide(this);
    final SidecarTakeover takeover = new SidecarTakeover(this);
    final Eviction eviction = new Eviction(this);
    final Drains drains = new Drains(this);
    final LongDdls ddl = new LongDdls(this);
    final DdlNotes notes = new DdlNotes(this);
    final OutcomeExchange ddlOutcomes = new OutcomeExchange(this);
    final SkippedWriteSets skipped = new SkippedWriteSets(this);
    final Ballot ballot = new Ballot(this);
    final ServerFailures failures = new ServerFailures(this);
    final ReadableLog readable = new ReadableLog(this);
    final LastResort lastResort = new LastResort(this);
    final MinVoters minVoters = new MinVoters(this);
    final MovingAddresses addresses = new MovingAddresses(this);
    final FirstStart firstStart = new FirstStart(this);
    final OwnData data = new OwnData(this);
    final ClusterRoom room = new ClusterRoom(this);
    final DataWait dataWait = new DataWait(this);
    /** Null: no endpoint can run beside this node, as with an embedded store. */
    @Nullable Handover handover;
    /** Little room is left for the log, though all that is not needed here was dropped. */
    boolean logIsAlmostFull;
    Group group;
    ReplicatedApplication application;
    PositionRecord saved;
    /** Group of the last primary view; kept beyond a disconnect. */
    UUID groupUuid = Gtid.UNDEFINED_UUID;

    ReplicatorContext(final ReplicatorConfig config, final DonorChoice donorChoice, final LongSupplier clock,
    final SubmissionQueue.Listener offersListener, final Runnable rejectFenced) {
        this.config = config;
        this.clock = clock;
        offers = new SubmissionQueue(offersListener);
        state = new GroupState(donorChoice);
        fences = new Fences(this, rejectFenced);
        archive = new ArchiveDuty(new ArchiveSide(this), state);
    }

    /** Binds the group. */
    public void group(final Group newGroup) {
        group = newGroup;
        newGroup.guard(data);
        offers.group(newGroup);
        lifecycle.group(newGroup);
    }

    MemberId self() {
        return group.self();
    }

    RingLog log() {
        return group.log();
    }

    long now() {
        return clock.getAsLong();
    }

    /** In a primary view, with an application that has its position. */
    boolean isActive() {
        return lifecycle.primary && lifecycle.is(NodePhase.FEEDING);
    }

    void tellWhoRunsEvents() {
        if (application != null) {
            application.runsEvents(isActive() && state.eventRunner().equals(self()));
        }
    }

    /** The application may do nothing more before it is started anew, and the node leaves. */
    void stop(final String why) {
        final boolean leaves = !lifecycle.isDeparting();
        lifecycle.stoppedBecause = why;
        local.show(NodeState.ERROR, NodeState.ERROR.comment());
        if (leaves) {
            lifecycle.enter(NodePhase.LEAVING, why);
        }
        application.onInconsistent(why);
        if (leaves) {
            group.leave();
        }
    }

    /** Seqnos in the log that the application has not committed. */
    long behind() {
        return log().endSeqno() - progress.released;
    }

    /** Tells whether an entry that was just read came from this member. */
    boolean isOwn(final LogEntry entry) {
        final MemberId self = self();
        return entry.originMsb == self.msb() && entry.originLsb == self.lsb();
    }

    /** Tells whether an entry that was just read is a statement in total order isolation. */
    static boolean isIsolated(final LogEntry entry) {
        return entry.kind == EntryKind.WRITE_SET
            && (entry.payload.getInt(WriteSetLayout.FLAGS_OFFSET, ByteOrder.LITTLE_ENDIAN) & WriteSetFlags.ISOLATION) != 0;
    }

    /** Has a control message ordered; {@code call} waits for it, or {@link SubmissionQueue#NOBODY}. */
    void send(final Control control, final long call) {
        // A node that catches up may be reading an older view. Its message is ordered in a view that has the node itself.
        Check.that(control.since() <= Math.max(state.protocol(), ProtocolRange.OWN.oldest()),
            "a message is said only where all members know it", control.since(), state.protocol());
        final FlatWriter encoded = codec.encode(control);
        offers.offer(new SubmissionQueue.Tag.Message(control, call), EntryKind.CONTROL, encoded.buffer(), 0, encoded.length(), false);
    }

    /** Shows the application, which enters with {@code view}, what it must have like the others. */
    void showGtidDomain(final RingView view) {
        final int domain = ServerFacts.gtidDomainOf(view.members().stream().map(MemberInfo::of)
            .sorted(Comparator.comparing(member -> member.session().toString())).toList());
        if (domain != 0) {
            local.server = new ServerFacts(local.server.protocol(), domain, true);
            application.onGtidDomain(domain);
            group.info(local.info());
        }
    }

    /** A view as the application sees it. */
    View toView(final RingView view, final Gtid stateId) {
        return ServerViews.of(view, stateId, local.session.session());
    }

    /** Answers {@code call}, if somebody waits for it. */
    void answer(final long call, final WsrepStatus status, final String text) {
        if (call != SubmissionQueue.NOBODY) {
            repeatable.answered(call, status, text);
            if (application != null) {
                application.onResult(call, status, 0, text);
            }
        }
    }
}
