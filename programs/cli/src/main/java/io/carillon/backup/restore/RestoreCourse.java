// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import io.carillon.backup.feed.Branch;
import io.carillon.backup.repository.BaseManifest;
import io.carillon.backup.repository.Repository;
import io.carillon.backup.repository.RestorePoint;
import io.carillon.backup.repository.RestoreTarget;
import io.carillon.backup.repository.Timeline;
import io.carillon.backup.restore.RestoreRequest.Mode;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Finds the way to a request's target: from a base, or from the data that an earlier run has left. */
record RestoreCourse(Repository repository, RestoreRequest request, @Nullable RestoreState earlier) {
    /** The target, with the meaning that its words had in the earlier run. */
    RestoreTarget target() {
        return earlier != null && request.target() instanceof RestoreTarget.Time && earlier.targetText.equals(request.targetText())
            ? new RestoreTarget.Time(Instant.ofEpochMilli(earlier.targetMs)) : request.target();
    }

    RestorePoint point() throws IOException {
        final RestorePoint point = RestorePoint.resolve(repository, branch(), target(), request.base().isEmpty() ? null : request.base());
        if (earlier != null && !earlier.branch().history().equals(point.timeline().branch().history())) {
            throw new RestoreHalt("the data directory has an unfinished restore of another cluster, " + earlier.branch().history()
                + ". Continue that restore, or empty the directory");
        }
        return request.delay().isZero() || !request.base().isEmpty() ? point : withDelayedBase(point);
    }

    /** The newest base that is older than the delay, or else the oldest one. */
    private RestorePoint withDelayedBase(final RestorePoint newest) throws IOException {
        final Timeline timeline = newest.timeline();
        final long dueMs = System.currentTimeMillis() - request.delay().toMillis();
        final BaseManifest base = timeline.completeBases(_ -> { }).stream()
            .filter(each -> each.facts().seqno() >= timeline.firstSeqno() && each.facts().consistentSeqno() <= newest.seqno())
            .reduce((older, newer) -> newer.finishedMs() <= dueMs ? newer : older).orElse(newest.base());
        return RestorePoint.resolve(repository, timeline.branch(), request.target(), base.id());
    }

    /** The same point from the base before its own. There is none if the operator has named the base. */
    Optional<RestorePoint> withEarlierBase(final RestorePoint point) throws IOException {
        final Timeline timeline = point.timeline();
        final List<BaseManifest> earlierBases = timeline.completeBases(_ -> { }).stream()
            .takeWhile(base -> request.base().isEmpty() && !base.id().equals(point.base().id())).toList();
        for (final BaseManifest base : earlierBases.reversed()) {
            if (RestorePoint.leadsTo(timeline, base, point.seqno())) {
                return Optional.of(RestorePoint.from(timeline, base, point.seqno(), point.timeMs()));
            }
        }
        return Optional.empty();
    }

    /** Other clusters may have begun to use the place since the earlier run. */
    private @Nullable Branch branch() throws IOException {
        if (!request.branch().isEmpty()) {
            return repository.branch(request.branch());
        }
        if (earlier == null) {
            return null;
        }
        final UUID history = earlier.branch().history();
        final List<Branch> related = repository.timelines().stream().map(Timeline::branch).filter(each -> each.history().equals(history))
            .toList();
        return related.size() == 1 ? related.getFirst() : null;
    }

    /** What a standby with data follows. A service repeats its --branch also after the standby has gone on into a later branch. */
    Timeline timelineOf(final RestoreState standby) throws IOException {
        final Timeline named = repository.timeline(request.branch().isEmpty() ? standby.branch() : repository.branch(request.branch()));
        return named.lastSeqno() >= standby.position ? named : repository.timeline(standby.branch());
    }

    /** Throws {@link DataInDoubt} if the data must be replaced by a base. Only its server knows the rest. */
    void requireContinuable(final RestoreState state, final @Nullable RestorePoint point) throws IOException {
        requireExact(state);
        if (request.mode() == Mode.RESTORE && !request.base().isEmpty() && !request.base().equals(state.base().id())) {
            throw new DataInDoubt("the earlier run began with another base");
        }
        if (point == null) {
            return;
        }
        final long position = Math.max(state.position, state.base().facts().consistentSeqno());
        if (position > point.seqno()) {
            throw DataInDoubt.beyond(state, position, point.seqno());
        }
        if (point.timeline().chains().stream().noneMatch(chain -> chain.has(state.position) && chain.has(point.seqno()))) {
            throw DataInDoubt.offCourse(state, "the archive has a gap between the data's seqno " + state.position + " and the target");
        }
    }

    /** The checks that need the position which the server has found. The request then decides which later write sets are skipped. */
    void continueAt(final RestoreState state, final long position, final @Nullable RestorePoint point) throws IOException {
        if (point != null && position > point.seqno()) {
            throw DataInDoubt.beyond(state, position, point.seqno());
        }
        for (final long seqno : request.skipped()) {
            if (seqno <= Math.max(position, state.base().facts().consistentSeqno()) && !state.skipped.contains(seqno)) {
                throw new DataInDoubt("the data has seqno " + seqno + ", which is to be skipped");
            }
        }
        state.skipped.removeIf(seqno -> seqno > position);
        if (!state.isStandby && !request.skipped().containsAll(state.skipped)) {
            throw new DataInDoubt("the earlier run has skipped the seqnos " + state.skipped);
        }
        state.skipped.addAll(request.skipped());
    }

    static void requireExact(final RestoreState state) throws DataInDoubt {
        switch (state.phase) {
            case UNPACKING -> throw new DataInDoubt("the earlier run ended while it unpacked the base");
            case CHANGING -> throw new DataInDoubt("the earlier run ended within DDL");
            case COMPLETE -> throw new DataInDoubt("the earlier run has closed the data at seqno " + state.position);
            case STOPPED, APPLYING -> { }
        }
    }
}
