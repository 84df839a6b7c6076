// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a timeline offers.
 *
 * @param bases those that are complete, the oldest first.
 * @param problems gaps, and objects that are missing or cannot be read.
 */
public record Inventory(List<BaseManifest> bases, List<Span> spans, List<String> problems) {
    public static Inventory of(final Timeline timeline) throws IOException {
        if (!timeline.problem().isEmpty()) {
            return new Inventory(List.of(), List.of(), List.of(timeline.problem()));
        }
        final List<String> problems = new ArrayList<>();
        final List<BaseManifest> bases = timeline.completeBases(unreadable -> problems.add(String.valueOf(unreadable.getMessage())));
        final List<Chain> chains = timeline.chains();
        for (int i = 1; i < chains.size(); i++) {
            problems.add("the archive has a gap: pieces are missing between seqno " + chains.get(i - 1).lastSeqno() + " and seqno "
                + chains.get(i).firstSeqno());
        }
        bases.stream().filter(base -> chains.isEmpty() || base.facts().seqno() < chains.getFirst().firstSeqno())
            .forEach(base -> problems.add("the piece with seqno " + base.facts().seqno() + " is missing, which the base " + base.id()
                + " needs"));
        timeline.missingEnd(bases).ifPresent(problems::add);
        return new Inventory(bases, timeline.spans(bases), problems);
    }

    /** The spans and the problems, for an operator. */
    public List<String> lines() {
        return Stream.concat(spans.isEmpty() ? Stream.of("restorable  nothing") : spans.stream().map(span -> "restorable  " + span),
            problems.stream().map(problem -> "problem     " + problem)).toList();
    }
}
