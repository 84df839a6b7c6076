// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.report;

import io.carillon.sql.Server;
import io.carillon.wsrep.Suspect;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Something that is not the same on all nodes.
 *
 * @param kind "rows", "account", or the kind of a definition, such as "table".
 * @param database null for what belongs to none.
 * @param name of the table, the account or the definition.
 * @param where the condition that selects the rows; null for other kinds.
 * @param groups the nodes that agree with each other, the largest group first.
 */
public record Difference(String kind, @Nullable String database, String name, @Nullable String where, List<Group> groups) {
    /**
     * Nodes that agree.
     *
     * @param nodes their names.
     * @param rows how many rows they have in the range; null for other kinds.
     * @param definition what they have; null for rows, and if they lack the object.
     */
    public record Group(List<String> nodes, @Nullable Long rows, @Nullable String definition) {
    }

    /** Groups the nodes by their values. {@code describe} makes a group of the nodes' names and their common value. */
    public static <T> List<Group> groupsOf(final Map<Server, T> values, final BiFunction<List<String>, T, Group> describe) {
        final Map<T, List<String>> names = new LinkedHashMap<>();
        values.forEach((node, value) -> names.computeIfAbsent(value, any -> new ArrayList<>()).add(node.name()));
        return names.entrySet().stream().map(each -> describe.apply(each.getValue(), each.getKey()))
            .sorted(Comparator.comparingInt(group -> -group.nodes().size())).toList();
    }

    /** With its database, if it has one. */
    public String fullName() {
        return database == null ? name : database + '.' + name;
    }

    /** What must be compared to see whether the difference is still there. */
    public Suspect suspect() {
        return kind.equals("rows") || kind.equals("table") ? new Suspect(Objects.requireNonNull(database), name, kind.equals("rows"))
            : Suspect.SYSTEM;
    }

    /** The nodes that differ from the majority; none if no group has more than half of the nodes. */
    public List<String> minority() {
        final List<String> others = groups.stream().skip(1).flatMap(group -> group.nodes().stream()).toList();
        return groups.getFirst().nodes().size() > others.size() ? others : List.of();
    }
}
