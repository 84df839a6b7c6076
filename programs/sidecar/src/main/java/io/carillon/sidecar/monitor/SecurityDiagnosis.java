// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import io.carillon.sidecar.trust.Exposure;
import io.carillon.sidecar.trust.SecurityReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The part of the {@link Diagnosis} that comes from the members' {@link SecurityReport}. */
final class SecurityDiagnosis {
    private SecurityDiagnosis() {
    }

    static List<Overview.Problem> of(final ClusterFacts facts) {
        final Map<String, SecurityReport> reports = new TreeMap<>();
        facts.members().forEach(member ->
            Optional.ofNullable(member.report()).ifPresent(report -> reports.put(member.name(), report.security())));
        final List<Overview.Problem> problems = new ArrayList<>();
        final String awaited = reports.values().stream().flatMap(report -> report.awaited().stream()).distinct().sorted()
            .collect(Collectors.joining(", "));
        names(reports, SecurityReport::hasOpenLinks).map(Exposure::openLinksOf).ifPresent(text -> problems.add(awaited.isEmpty()
            ? warning(Exposure.OPEN_LINKS, "", text, Exposure.SECURE_ADVICE, Exposure.SECURE_COMMAND)
            : warning(Exposure.HALF_SECURED, "", text, "That ends when these members are secured or removed: " + awaited
                + ". On a secured node, this prints their commands:", Exposure.SECURE_COMMAND)));
        names(reports, SecurityReport::hasClearSnapshots).ifPresent(nodes ->
            problems.add(warning(Exposure.CLEAR_SNAPSHOTS, "", Exposure.clearSnapshotsOf(nodes), Exposure.SNAPSHOT_ADVICE, "")));
        reports.forEach((name, report) -> {
            if (!report.trouble().isEmpty()) {
                problems.add(warning("roster", name, "The keys of " + name + " need attention: " + report.trouble() + ".", "", ""));
            }
        });
        return problems;
    }

    private static Optional<String> names(final Map<String, SecurityReport> reports, final Predicate<SecurityReport> isAffected) {
        return reports.entrySet().stream().filter(each -> isAffected.test(each.getValue())).map(Map.Entry::getKey)
            .reduce((earlier, later) -> earlier + ", " + later);
    }

    private static Overview.Problem warning(final String code, final String node, final String text, final String advice,
        final String command) {
        return new Overview.Problem(Level.WARNING, code, node, -1, text, advice, command);
    }
}
