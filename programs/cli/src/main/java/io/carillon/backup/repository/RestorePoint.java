// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import io.carillon.backup.feed.Branch;
import io.carillon.backup.feed.FeedPosition;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A target for which the place has a base, and every piece from there on.
 *
 * @param timeMs the time of that state; 0 if the target was a seqno.
 * @param pieceBytes the stored bytes of the pieces that a restore reads.
 */
public record RestorePoint(Timeline timeline, BaseManifest base, long seqno, long timeMs, long pieceBytes) {
    private record Choice(Timeline timeline, long seqno, long timeMs) {
    }

    /** Takes the newest base that serves the target. The message of an exception says what can be restored instead. */
    public static RestorePoint resolve(final Repository repository, final @Nullable Branch branch, final RestoreTarget target)
        throws IOException {
        return resolve(repository, branch, target, null);
    }

    /** The same from the base {@code baseId}, if that is given. */
    public static RestorePoint resolve(final Repository repository, final @Nullable Branch branch, final RestoreTarget target,
        final @Nullable String baseId) throws IOException {
        final Choice choice = choose(repository, branch == null ? repository.timelines() : List.of(repository.timeline(branch)), target);
        final Timeline timeline = choice.timeline();
        if (target instanceof RestoreTarget.End) {
            requireTrueEnd(timeline, branch == null ? List.of() : repository.timelines(), choice.seqno());
        }
        for (final BaseManifest base : timeline.completeBases(_ -> { }).reversed()) {
            if ((baseId == null || baseId.equals(base.id())) && leadsTo(timeline, base, choice.seqno())) {
                return from(timeline, base, choice.seqno(), choice.timeMs());
            }
        }
        throw new IOException(target + " cannot be restored, because " + repository + " has no base " + (baseId == null ? "" : baseId + " ")
            + "from which the archive leads there." + offers(List.of(timeline)));
    }

    public static boolean leadsTo(final Timeline timeline, final BaseManifest base, final long seqno) {
        return base.facts().consistentSeqno() <= seqno
            && timeline.chains().stream().anyMatch(chain -> chain.serves(base) && chain.has(seqno));
    }

    /** The base {@link #leadsTo} that seqno. */
    public static RestorePoint from(final Timeline timeline, final BaseManifest base, final long seqno, final long timeMs)
        throws IOException {
        final AtomicLong bytes = new AtomicLong();
        timeline.forEachPiece(FeedPosition.before(base.facts().seqno()),
            piece -> bytes.addAndGet(piece.after().seqno() <= seqno ? piece.length() : 0));
        return new RestorePoint(timeline, base, seqno, timeMs, bytes.get());
    }

    /** Each restart of a whole cluster begins a branch, so the name that a script has kept may end long before that cluster did. */
    private static void requireTrueEnd(final Timeline timeline, final List<Timeline> others, final long end) throws IOException {
        final Optional<String> loss = timeline.missingEnd(timeline.bases());
        if (loss.isPresent()) {
            throw new IOException(loss.get() + ". Put the pieces back, or restore what is there with --to " + end);
        }
        for (final Timeline other : others) {
            if (other.mayContinue(timeline)) {
                throw new IOException("the branch " + timeline.branch() + " ends at seqno " + end + ", and the branch " + other.branch()
                    + " follows it. Name that branch with --branch, or restore the earlier end with --to " + end);
            }
        }
    }

    private static Choice choose(final Repository repository, final List<Timeline> timelines, final RestoreTarget target)
        throws IOException {
        if (timelines.isEmpty()) {
            throw new IOException(repository + " has no backup. Name the place exactly as carillon.backup did");
        }
        // Timelines that share an ancestor have the same states before their fork.
        final Map<String, Choice> states = new LinkedHashMap<>();
        for (final Timeline timeline : timelines) {
            if (!timeline.problem().isEmpty()) {
                throw new IOException(timeline.problem()
                    + (timelines.size() > 1 ? ". If that branch is not the one to restore, name the right one with --branch" : ""));
            }
            for (final Choice choice : choices(timeline, target)) {
                states.put(timeline.stageAfter(FeedPosition.before(choice.seqno())).branch() + " " + choice.seqno(), choice);
            }
        }
        final List<Timeline> having = states.values().stream().map(Choice::timeline).distinct().toList();
        if (having.isEmpty()) {
            throw new IOException(target + " is not in the archive of the following branches in " + repository
                + ". Choose a target within their bounds, or none to restore everything." + offers(timelines));
        }
        if (having.size() > 1) {
            throw new IOException("several branches in " + repository + " have " + target + ". Choose one with --branch." + offers(having));
        }
        if (states.size() > 1) {
            throw new IOException(target + " is ambiguous, because the cluster's clock was set back. Choose one of: "
                + states.values().stream().map(choice -> "--to " + choice.seqno()).collect(Collectors.joining(", ")));
        }
        return states.values().iterator().next();
    }

    private static List<Choice> choices(final Timeline timeline, final RestoreTarget target) throws IOException {
        return switch (target) {
            case RestoreTarget.End _ -> List.of(new Choice(timeline, timeline.lastSeqno(), timeline.lastTimeMs()));
            // A timeline with a gap at the seqno counts, too. Otherwise a lost piece would select another branch without a word.
            case RestoreTarget.Seqno(long seqno) -> timeline.hadBegunAt(seqno)
                && seqno <= timeline.lastSeqno() ? List.of(new Choice(timeline, seqno, 0)) : List.of();
            case RestoreTarget.Time(Instant time) -> MarkSearch.find(timeline, time.toEpochMilli()).stream()
                .map(mark -> new Choice(timeline, mark.stable(), mark.clockMs())).toList();
        };
    }

    private static String offers(final List<Timeline> timelines) throws IOException {
        final StringBuilder text = new StringBuilder();
        for (final Timeline timeline : timelines) {
            text.append("\nBranch ").append(timeline.branch());
            Inventory.of(timeline).lines().forEach(line -> text.append("\n  ").append(line));
        }
        return text.toString();
    }
}
