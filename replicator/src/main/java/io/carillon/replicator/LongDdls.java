// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.MemberId;
import io.carillon.group.RingView;
import io.carillon.replicator.members.DdlReleases;
import io.carillon.replicator.members.MemberState;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.wsrep.DdlInGroup;
import io.carillon.wsrep.LongDdl;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.WsrepStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The group's part in long DDL (docs/internals/long-ddl.md): tells the others what this server runs, and orders the release with which all
 * servers stop holding back the clients of the statement and of its tables.
 */
final class LongDdls {
    private static final Logger LOG = LoggerFactory.getLogger(LongDdls.class);
    /** After a view, the members need this long to say again what they run. */
    private static final long REPORTS_NS = 500_000_000L;
    /** The members that have ended a statement wait at least this long for the others. */
    private static final long PATIENCE_MIN_NS = 2_000_000_000L;
    /** Between two reports that differ only in who waits. */
    private static final long WAITERS_NS = 500_000_000L;

    /** What a server has said at {@code atNs}. */
    private record Report(LongDdl ddl, long atNs) {
        LongDdl asOf(final long nowNs) {
            return ddl.phase() == LongDdl.Phase.ENDED ? ddl
                : ddl.withRunningMs(ddl.runningMs() + TimeUnit.NANOSECONDS.toMillis(nowNs - atNs));
        }
    }

    private final ReplicatorContext node;
    private final DdlReleases releases = new DdlReleases();
    /** Of the present view. */
    private final Map<MemberId, Report> reports = new HashMap<>();
    /** The members that were running a long statement when the present view came. */
    private final Set<MemberId> ranBefore = new HashSet<>();
    private Report own = new Report(LongDdl.NONE, 0);
    private DdlInGroup inGroup = DdlInGroup.NONE;
    private long viewNs;
    /** A server may have gone beyond a statement up to this seqno, or its client may have an answer. */
    private long settled;
    private boolean isReportUnderWay;
    private boolean isReleaseUnderWay;
    /** The statement that half of the members have ended since {@link #halfEndedNs}; -1: none. */
    private long halfEnded = -1;
    private long halfEndedNs;

    LongDdls(final ReplicatorContext node) {
        this.node = node;
    }

    /** An application's session begins, or is continued. */
    void attached(final boolean isSameSession) {
        if (!isSameSession) {
            keep(LongDdl.NONE);
        }
        node.application.onDdlInGroup(inGroup);
    }

    /** The application says {@code ddl}. With a {@code call} it waits until this node knows the statement as open. */
    void reported(final long call, final LongDdl ddl) {
        keep(ddl);
        if (call != SubmissionQueue.NOBODY) {
            node.application.onResult(call, WsrepStatus.OK, 0, "");
        }
    }

    private void keep(final LongDdl ddl) {
        own = new Report(ddl, node.now());
        node.progress.openDdl = ddl.openSeqno();
    }

    /** The node enters a group with the view at {@code seqno}. */
    void entered(final long seqno) {
        releases.entered(seqno);
        settled = seqno;
        tellApplication();
    }

    /** A view is stable. */
    void view(final RingView view) {
        ranBefore.removeIf(member -> reports.containsKey(member) || node.now() - viewNs >= REPORTS_NS);
        reports.forEach((member, report) -> {
            if (report.ddl.phase() != LongDdl.Phase.ENDED) {
                ranBefore.add(member);
            }
        });
        viewNs = node.now();
        reports.clear();
        settle(view.seqno());
        isReportUnderWay = false;
        isReleaseUnderWay = false;
        if (view.protocol() < Control.Ddl.SINCE) {
            releases.release(view.seqno()); // A log of 1.0.0 can hold such a view, which counts as a release there.
            tellApplication();
        }
    }

    void ordered(final MemberId from, final Control.Ddl report) {
        isReportUnderWay &= !from.equals(node.self());
        if (node.state.ddl(from, report)) {
            reports.put(from, new Report(report.ddl(), node.now()));
            releases.reported(node.state.member(from).session(), report.ddl());
            tellReaders();
            tellApplication();
        }
    }

    void ordered(final MemberId from, final Control.DdlRelease release) {
        isReleaseUnderWay &= !from.equals(node.self());
        final List<MemberState> late = running(release.seqno());
        if (release.seqno() > inGroup.released() && !late.isEmpty()) {
            LOG.info("DDL {} still runs on {}. The other nodes wait no longer, and write to its tables again", release.seqno(),
                late.stream().map(MemberState::name).collect(Collectors.joining(", ")));
        }
        releases.release(release.seqno());
        tellApplication();
    }

    /** An endpoint that gives up a connection tells its client itself what became of the statement. */
    void fenced(final Control.Fence fence) {
        releases.fenced(node.progress.stableSeqno, fence.session(), fence.connections());
        settle(node.progress.stableSeqno);
        tellApplication();
    }

    void ordered(final Control.Outcome outcome) {
        settle(outcome.outcome().seqno());
    }

    private void settle(final long seqno) {
        settled = Math.max(settled, seqno);
        tellReaders();
    }

    /** A server that is blocked by a statement commits nothing more until its outcome is ordered. If all are, no read needs to wait. */
    private void tellReaders() {
        final List<Long> blockers = node.state.members().stream().filter(MemberState::hasServer).map(member -> reports.get(member.id()))
            .map(report -> report != null && report.ddl.phase() == LongDdl.Phase.BLOCKING ? report.ddl.seqno() : 0).distinct().toList();
        final boolean isBlocked = blockers.size() == 1 && blockers.getFirst() > settled && node.state.protocol() >= Control.Outcome.SINCE;
        node.syncPoints.onBlocked(isBlocked ? blockers.getFirst() : 0);
    }

    /** An own message was not sent. */
    void rejected(final Control control) {
        isReportUnderWay &= !(control instanceof Control.Ddl);
        isReleaseUnderWay &= !(control instanceof Control.DdlRelease);
    }

    private void tellApplication() {
        final DdlInGroup now = releases.shown();
        if (!now.equals(inGroup)) {
            inGroup = now;
            if (node.application != null) {
                node.application.onDdlInGroup(now);
            }
        }
    }

    /** A pass of the engine ends. */
    void announce() {
        if (node.application == null || !node.isActive()) {
            return;
        }
        if (!isReportUnderWay && isReportDue()) {
            isReportUnderWay = true;
            node.send(new Control.Ddl(node.state.lastViewEntry(), own.asOf(node.now())), SubmissionQueue.NOBODY);
        }
        final long next = releases.next();
        if (next >= 0 && !isReleaseUnderWay && isReleaseDue(next)) {
            isReleaseUnderWay = true;
            node.send(new Control.DdlRelease(next), SubmissionQueue.NOBODY);
        }
    }

    private boolean isReportDue() {
        final LongDdl is = own.ddl;
        final Report said = reports.isEmpty() ? null : reports.get(node.self());
        if (said == null) {
            final boolean isAwaited = is.promised() > inGroup.released()
                || inGroup.held() >= 0 && (is.seqno() == inGroup.held() || is.heldClients() > 0);
            return isAwaited || is.phase() != LongDdl.Phase.ENDED;
        }
        return is.seqno() != said.ddl.seqno() || is.phase() != said.ddl.phase() || is.promised() != said.ddl.promised()
            || !is.obstacle().equals(said.ddl.obstacle())
            || (is.heldClients() != said.ddl.heldClients() || is.stoppedAt() != said.ddl.stoppedAt())
            && node.now() - said.atNs >= WAITERS_NS;
    }

    /** One node that hangs must not hold the others for ever. They wait for it about as long as the statement took them. */
    private boolean isReleaseDue(final long seqno) {
        if (node.progress.complete() < seqno || node.now() - viewNs < REPORTS_NS) {
            return false;
        }
        final int running = running(seqno).size();
        if (2L * running > node.state.members().stream().filter(MemberState::hasData).count()) {
            halfEnded = -1;
            return false;
        }
        if (halfEnded != seqno) {
            halfEnded = seqno;
            halfEndedNs = node.now();
        }
        return running == 0 || node.now() - halfEndedNs >= Math.max(PATIENCE_MIN_NS, longestRunNs(seqno));
    }

    /** The members that serve clients, and have a statement up to {@code seqno} open. */
    private List<MemberState> running(final long seqno) {
        return node.state.members().stream().filter(member -> {
            final Report report = reports.get(member.id());
            return report != null && report.ddl.phase() == LongDdl.Phase.OPEN && report.ddl.seqno() <= seqno
                && member.state() == NodeState.SYNCED && !member.isLost();
        }).toList();
    }

    /** Tells whether {@code member} has said in this view that the statement {@code seqno} is a long one there. */
    boolean isReported(final MemberId member, final long seqno) {
        return reports.containsKey(member) && reports.get(member).ddl.seqno() == seqno;
    }

    /** Tells whether {@code member} has said in this view that its position passes the statement {@code seqno}, which still runs. */
    boolean isOpen(final MemberId member, final long seqno) {
        return reports.containsKey(member) && reports.get(member).ddl.openSeqno() == seqno;
    }

    /** Tells whether the server of {@code member} may still run a long statement. After a view it has yet to say so again. */
    boolean mayRun(final MemberState member) {
        return reports.containsKey(member.id()) ? member.runsDdl()
            : inGroup.held() >= 0 || ranBefore.contains(member.id()) && node.now() - viewNs < REPORTS_NS;
    }

    /** For how long this node's server has been at the statement {@code seqno}; 0 for a short one. */
    long runningNs(final long seqno) {
        return own.ddl.seqno() == seqno ? TimeUnit.MILLISECONDS.toNanos(own.asOf(node.now()).runningMs()) : 0;
    }

    private long longestRunNs(final long seqno) {
        return TimeUnit.MILLISECONDS.toNanos(reports.values().stream().map(Report::ddl)
            .filter(ddl -> ddl.seqno() == seqno && ddl.phase() == LongDdl.Phase.ENDED).mapToLong(LongDdl::runningMs).max().orElse(0));
    }

    /**
     * Up to where endpoints may take the server's data for complete. They compare seqnos, and a release has none. So only the writer counts
     * beyond an open statement: before its term begins, it has read every release after which a client of endpoints had an answer.
     */
    long releasedForEndpoints() {
        final Progress progress = node.progress;
        return progress.openDdl >= 0 && progress.openDdl == inGroup.unanswered() && node.state.writer().equals(node.self())
            ? progress.released : progress.complete();
    }

    /** What the members have said in this view, and what this server says. */
    Map<MemberId, LongDdl> reports() {
        final Map<MemberId, LongDdl> all = new HashMap<>();
        for (final MemberState member : node.state.members()) {
            // A member without data has lost the server that made the report.
            if (member.hasData() && reports.containsKey(member.id())) {
                all.put(member.id(), reports.get(member.id()).asOf(node.now()));
            }
        }
        if (own.ddl.seqno() >= 0 && node.application != null) {
            all.put(node.self(), own.asOf(node.now()));
        }
        return all;
    }
}
