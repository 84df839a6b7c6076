// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.scrub;

import io.carillon.wsrep.Suspect;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the comparisons of a cluster have found. All members keep the record with the highest revision. Times are those at which a
 * comparison began, in milliseconds since 1970, and -1 if there was none.
 *
 * @param cluster its UUID.
 * @param revision 0 while nothing is known; else about the time of the last change.
 * @param sinceMs when the record was begun.
 * @param roundMs the last round that came to its end.
 * @param completeMs the last round that compared everything.
 * @param equalMs the last round that found {@code equalNodes} equal in everything.
 * @param omission what the last round could not compare; may be empty.
 * @param failure why the worker cannot go on; may be empty.
 */
public record ScrubRecord(String cluster, long revision, long sinceMs, long roundMs, long completeMs, long equalMs, List<String> equalNodes,
    List<KnownDifference> differences, String omission, String failure) {
    /** Further differences are found again when these are repaired. */
    static final int DIFFERENCES_MAX = 100;

    static ScrubRecord empty(final String cluster) {
        return new ScrubRecord(cluster, 0, -1, -1, -1, -1, List.of(), List.of(), "", "");
    }

    /** This very record if the news changes nothing. */
    ScrubRecord after(final ScrubNews news, final long nowMs) {
        final ScrubRecord changed = switch (news) {
            case ScrubNews.Differs(KnownDifference seen) -> with(including(seen), failure);
            case ScrubNews.Compared(Suspect suspect, List<String> nodes, long beganMs) -> with(without(known ->
                known.suspect().equals(suspect) && known.seenMs() < beganMs && nodes.containsAll(known.nodes())), failure);
            case ScrubNews.Round round -> after(round);
            case ScrubNews.Failure(String reason) -> with(differences, reason);
            case ScrubNews.Poll _, ScrubNews.Suspected _ -> this;
        };
        return changed.equals(this) && revision > 0 ? this : new ScrubRecord(cluster, Math.max(revision + 1, nowMs),
            revision > 0 ? sinceMs : nowMs, changed.roundMs, changed.completeMs, changed.equalMs, changed.equalNodes, changed.differences,
            changed.omission, changed.failure);
    }

    private ScrubRecord after(final ScrubNews.Round round) {
        final boolean isComplete = round.omission().isEmpty();
        final List<KnownDifference> left = without(known -> isComplete && known.seenMs() < round.beganMs()
            && round.nodes().containsAll(known.nodes()));
        final boolean isEqual = isComplete && round.isEqual() && left.isEmpty() && round.beganMs() > equalMs;
        return new ScrubRecord(cluster, revision, sinceMs, round.beganMs(), isComplete ? round.beganMs() : completeMs,
            isEqual ? round.beganMs() : equalMs, isEqual ? round.nodes() : equalNodes, left, round.omission(), "");
    }

    private List<KnownDifference> including(final KnownDifference seen) {
        final long foundMs = differences.stream().filter(seen::isSameAs).mapToLong(KnownDifference::foundMs).min().orElse(seen.foundMs());
        return Stream.concat(without(seen::isSameAs).stream(), Stream.of(seen.foundAt(foundMs))).limit(DIFFERENCES_MAX).toList();
    }

    private List<KnownDifference> without(final Predicate<KnownDifference> isGone) {
        return differences.stream().filter(isGone.negate()).toList();
    }

    private ScrubRecord with(final List<KnownDifference> newDifferences, final String newFailure) {
        return new ScrubRecord(cluster, revision, sinceMs, roundMs, completeMs, equalMs, equalNodes, newDifferences, omission, newFailure);
    }

    /** A round also follows the repair of all that the last one has found, so that status can say again that the nodes are equal. */
    boolean isRoundDue(final long nowMs, final long periodMs) {
        final boolean isRepaired = roundMs == completeMs && equalMs < roundMs && differences.isEmpty();
        return roundMs < 0 || Math.abs(nowMs - roundMs) >= periodMs || isRepaired;
    }

    /** A round may begin at the end of one period, and take the next. */
    boolean isOverdue(final long nowMs, final long periodMs) {
        return (nowMs - Math.max(sinceMs, completeMs)) / 2 > periodMs;
    }
}
