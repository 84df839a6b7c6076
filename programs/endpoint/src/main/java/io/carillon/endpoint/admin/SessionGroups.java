// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.admin;

import io.carillon.endpoint.session.SessionStatus;
import io.carillon.wsrep.SessionGroup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Sums sessions up, so that one short line tells the sidecar of thousands. */
public final class SessionGroups {
    private static final int LISTED_MAX = 12;
    private static final int TEXT_MAX = 64;

    private SessionGroups() {
    }

    /** Pinned sessions come first, then the largest groups. The rest is summed up by server. */
    public static List<SessionGroup> of(final List<SessionStatus> sessions) {
        final Map<List<String>, Integer> counts = new HashMap<>();
        sessions.forEach(one -> counts.merge(List.of(one.server(), cut(one.user()), cut(one.pinnedBy())), 1, Integer::sum));
        final List<SessionGroup> all = counts.entrySet().stream()
            .map(one -> new SessionGroup(one.getKey().get(0), one.getKey().get(1), one.getKey().get(2), one.getValue()))
            .sorted(Comparator.comparing((SessionGroup group) -> group.pinnedBy().isEmpty()).thenComparingInt(group -> -group.count())
                .thenComparing(SessionGroup::toString)).toList();
        final List<SessionGroup> listed = new ArrayList<>(all.subList(0, Math.min(LISTED_MAX, all.size())));
        final Map<List<String>, Integer> rest = new LinkedHashMap<>();
        all.stream().skip(LISTED_MAX).forEach(group ->
            rest.merge(List.of(group.server(), group.pinnedBy().isEmpty() ? "" : "other reasons"), group.count(), Integer::sum));
        rest.forEach((kind, count) -> listed.add(new SessionGroup(kind.get(0), "", kind.get(1), count)));
        return listed;
    }

    private static String cut(final String text) {
        return text.length() <= TEXT_MAX ? text : text.substring(0, TEXT_MAX) + "...";
    }
}
