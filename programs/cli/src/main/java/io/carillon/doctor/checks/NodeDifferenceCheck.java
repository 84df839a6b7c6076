// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.setup.ExaminedMachine;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Settings that should be the same on all nodes: the servers' by SQL, and the provider's as the sidecars report them. */
final class NodeDifferenceCheck implements Examination {
    private static final String DDL = "The same DDL can then make different tables";
    private static final String CLIENTS = "A client's results then depend on the node that it reaches";
    private static final String WRITES = "A write that one node accepts can then fail on another, which leaves the cluster";
    private static final String GTIDS = "A replica could then not change from one node to another";
    /** With what a difference does. */
    private static final Map<String, String> VARIABLES = new TreeMap<>(Map.ofEntries(Map.entry("character_set_server", DDL),
        Map.entry("collation_server", DDL), Map.entry("explicit_defaults_for_timestamp", DDL), Map.entry("innodb_default_row_format", DDL),
        Map.entry("innodb_page_size", WRITES), Map.entry("innodb_strict_mode", WRITES), Map.entry("lower_case_table_names", WRITES),
        Map.entry("innodb_snapshot_isolation", CLIENTS), Map.entry("max_allowed_packet", CLIENTS), Map.entry("sql_mode", CLIENTS),
        Map.entry("time_zone", CLIENTS), Map.entry("wsrep_mode", CLIENTS), Map.entry("wsrep_gtid_mode", GTIDS),
        Map.entry("wsrep_gtid_domain_id", GTIDS)));

    @Override
    public String subject() {
        return "differences";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) {
        VARIABLES.forEach((name, harm) -> {
            final Map<String, List<String>> nodes = new TreeMap<>();
            machine.servers().stream().filter(server -> server.hasVariable(name))
                .filter(server -> !harm.equals(GTIDS) || !server.variable("log_bin").equals("OFF"))
                .forEach(server -> nodes.computeIfAbsent(server.variable(name), any -> new ArrayList<>()).add(server.name()));
            report(name, nodes, harm, "Choose one value, write it into " + advice.remedies().optionFile()
                + " on all nodes, and restart one after the other:", advice);
        });
        final Map<String, Map<String, List<String>>> options = new TreeMap<>();
        machine.members().forEach(member -> member.path("settings").properties().forEach(option -> options
            .computeIfAbsent(option.getKey(), any -> new TreeMap<>()).computeIfAbsent(option.getValue().asText(), any -> new ArrayList<>())
            .add(member.path("name").asText())));
        options.forEach((name, nodes) -> report(name, nodes, "What the cluster promises then depends on the node",
            "Choose one value, and write it into wsrep_provider_options on all nodes:", advice));
    }

    /** {@code nodes} are by their values. The value that most nodes have is proposed. */
    private static void report(final String name, final Map<String, List<String>> nodes, final String harm, final String remedy,
        final Advice advice) {
        if (nodes.size() > 1) {
            final String values = nodes.entrySet().stream().map(one -> "'" + one.getKey() + "' on " + String.join(", ", one.getValue()))
                .collect(Collectors.joining("; "));
            advice.warning(name + " differs: " + values + ". " + harm + ".", remedy,
                name + " = " + Collections.max(nodes.entrySet(), Comparator.comparingInt(one -> one.getValue().size())).getKey());
        }
    }
}
