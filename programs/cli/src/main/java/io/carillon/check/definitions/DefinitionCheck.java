// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.definitions;

import io.carillon.check.report.Difference;
import io.carillon.check.report.Findings;
import io.carillon.check.snapshot.CommonSnapshot;
import io.carillon.check.snapshot.Steps;
import io.carillon.sql.Nodes;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Compares the definitions of one kind. No snapshot covers a catalog, so what seems to differ is read again while commits are held. */
public final class DefinitionCheck {
    private final Nodes nodes;
    private final CommonSnapshot snapshot;
    private final Steps steps;
    private final Findings findings;

    public DefinitionCheck(final Nodes nodes, final CommonSnapshot snapshot, final Steps steps, final Findings findings) {
        this.nodes = nodes;
        this.snapshot = snapshot;
        this.steps = steps;
        this.findings = findings;
    }

    /** {@code database} is null for the kinds that belong to none. */
    public void compare(final DefinitionKind kind, final @Nullable String database) throws Steps.Abandoned, InterruptedException {
        steps.run(kind.label() + " definitions" + (database == null ? "" : " of " + database), () -> compareOnce(kind, database));
    }

    private void compareOnce(final DefinitionKind kind, final @Nullable String database) throws StepFailure, InterruptedException {
        final String schema = database == null ? "" : database;
        final Map<Server, Map<String, String>> definitions = snapshot.read(nodes.all(), null, node -> kind.read(node, schema, any -> true));
        final Set<String> suspects = differences(kind, database, definitions).stream().map(Difference::name).collect(Collectors.toSet());
        if (!suspects.isEmpty()) {
            final Map<Server, Map<String, String>> atOneSeqno = snapshot.renew(node -> kind.read(node, schema, suspects::contains));
            snapshot.close();
            differences(kind, database, atOneSeqno).forEach(findings::add);
        }
        findings.countDefinitions(names(definitions).size());
    }

    private List<Difference> differences(final DefinitionKind kind, final @Nullable String database,
        final Map<Server, Map<String, String>> definitions) {
        final List<Difference> differences = new ArrayList<>();
        for (final String name : names(definitions)) {
            for (final List<Server> series : nodes.bySeries()) {
                final Map<Server, Optional<String>> texts = new LinkedHashMap<>();
                series.forEach(node -> texts.put(node, Optional.ofNullable(Objects.requireNonNull(definitions.get(node)).get(name))));
                // An account's definition has the hashes of its passwords, so no part of it is shown.
                final List<Difference.Group> groups = Difference.groupsOf(texts, (names, text) -> new Difference.Group(names, null,
                    text.map(found -> kind == DefinitionKind.ACCOUNT ? "" : found).orElse(null)));
                if (groups.size() > 1) {
                    differences.add(new Difference(kind.label(), kind == DefinitionKind.DATABASE ? null : database, name, null, groups));
                }
            }
        }
        return differences;
    }

    private static Set<String> names(final Map<Server, Map<String, String>> definitions) {
        final Set<String> names = new TreeSet<>();
        definitions.values().forEach(ofNode -> names.addAll(ofNode.keySet()));
        return names;
    }
}
