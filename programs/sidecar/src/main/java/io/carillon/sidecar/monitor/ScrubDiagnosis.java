// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import io.carillon.sidecar.scrub.KnownDifference;
import io.carillon.sidecar.scrub.ScrubRecord;
import io.carillon.sidecar.scrub.ScrubState;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/** The part of the {@link Diagnosis} and of the {@link Overview} that comes from the scrub. */
final class ScrubDiagnosis {
    private static final int DIFFERENCES_SHOWN = 10;

    private ScrubDiagnosis() {
    }

    /** An arbitrator has no state of its own, and shows that of another member. */
    private static ScrubState latest(final ClusterFacts facts) {
        return facts.members().stream().map(SeenMember::report).filter(Objects::nonNull).map(MemberReport::scrub)
            .filter(state -> !state.activity().isEmpty()).max(Comparator.comparingLong(state -> state.record().revision()))
            .orElse(ScrubState.NONE);
    }

    static Overview.Scrub summary(final ClusterFacts facts) {
        final ScrubState state = latest(facts);
        final ScrubRecord record = state.record();
        final String equal = record.equalMs() < 0 ? "The nodes have not been found equal yet." : String.join(", ", record.equalNodes())
            + " were last found equal at " + Instant.ofEpochMilli(record.equalMs()).truncatedTo(ChronoUnit.SECONDS) + ", "
            + Units.seconds(Math.max(1, (facts.timeMs() - record.equalMs()) / 1e3)) + " ago.";
        return state.activity().isEmpty() ? Overview.Scrub.NONE : new Overview.Scrub(equal + " The scrub " + state.activity() + ".",
            record.equalMs(), record.equalNodes(), record.differences().stream().map(KnownDifference::name).distinct().toList());
    }

    static List<Overview.Problem> problems(final ClusterFacts facts) {
        final ScrubState state = latest(facts);
        final ScrubRecord record = state.record();
        final List<Overview.Problem> problems = new ArrayList<>();
        final List<KnownDifference> shown = record.differences().stream().limit(DIFFERENCES_SHOWN).toList();
        final int more = record.differences().size() - shown.size();
        for (final KnownDifference difference : shown) {
            final boolean isLast = difference == shown.getLast();
            problems.add(new Overview.Problem(Level.ERROR, "different",
                difference.hasMajority() && difference.nodes().size() == 1 ? difference.nodes().getFirst() : "", difference.foundMs(),
                difference.text() + "." + (isLast && more > 0 ? " The scrub has found " + more + " more." : ""),
                isLast ? "This shows what a repair would replace, and asks before it changes anything:" : "",
                isLast ? "carillon repair" : ""));
        }
        final String trouble = !record.failure().isEmpty() ? "The scrub cannot compare the nodes: " + record.failure() + "."
            : !record.omission().isEmpty() ? "The scrub's last round could not compare " + record.omission() + "." : "";
        if (state.isOverdue()) {
            problems.add(new Overview.Problem(Level.WARNING, "scrub-overdue", "", Math.max(record.sinceMs(), record.completeMs()),
                "The scrub has not compared all data for two periods. " + (trouble.isEmpty() ? "It " + state.activity() + "." : trouble),
                "Remove the cause, or raise carillon.scrub.load or carillon.scrub.period. This compares the nodes now:", "carillon check"));
        } else if (!trouble.isEmpty() && !state.activity().startsWith(ScrubState.TURNED_OFF)) {
            problems.add(new Overview.Problem(Level.NOTE, "scrub-failed", "", -1, trouble, "The scrub tries again by itself.", ""));
        }
        return problems;
    }
}
