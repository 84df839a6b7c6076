// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.doctor.setup.NodeConfiguration;
import io.carillon.sidecar.monitor.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The settings of my.cnf that replication needs. */
final class ServerSettingsCheck implements Examination {
    private static final String SKIPS_CASCADES = "APPLIER_SKIP_FK_CHECKS_IN_IST";
    /** The defaults of MySQL that the plugin demands at its start. */
    private static final Map<String, String> MYSQL_DEFAULTS = new TreeMap<>(Map.of("binlog_format", "ROW", "binlog_row_value_options", "",
        "binlog_transaction_compression", "OFF", "binlog_error_action", "ABORT_SERVER", "super_read_only", "OFF",
        "performance_schema", "ON"));

    @Override
    public String subject() {
        return "configuration";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) throws IOException {
        final NodeConfiguration node = machine.configuration();
        if (node.isMySql()) {
            mySql(machine, advice);
        } else {
            if (!machine.movesFromGalera()) {
                provider(machine, advice);
            }
            mariaDb(machine, advice);
            settingsOfMariaDb12(machine, advice);
        }
        filters(node, advice);
        clusterAddress(machine, advice);
        clusterName(machine, advice);
        if (!machine.setting("default_storage_engine", "InnoDB").equalsIgnoreCase("InnoDB")) {
            advice.set(Level.ERROR, "default_storage_engine is not InnoDB. The rows of new tables would stay on the node that writes them.",
                "default_storage_engine = InnoDB");
        }
        if (!machine.setting("binlog_row_image", "FULL").equalsIgnoreCase("FULL")) {
            advice.set(Level.ERROR, "binlog_row_image is not FULL. A REPLACE that leaves columns out would make the nodes differ.",
                "binlog_row_image = FULL");
        }
        for (final String timeout : List.of("innodb_lock_wait_timeout", "lock_wait_timeout")) {
            if (machine.setting(timeout, "").equals("0")) {
                advice.set(Level.ERROR, timeout + " is 0. The appliers would fail at the first lock, and the node would leave the cluster.",
                    timeout + " = 50");
            }
        }
    }

    private static void provider(final ExaminedMachine machine, final Advice advice) throws IOException {
        final String provider = machine.configuration().server().text("wsrep_provider", "none");
        final String right = "wsrep_provider = /usr/lib/carillon/libcarillon.so";
        if (provider.contains("galera")) {
            advice.error("wsrep_provider is " + provider + ", which is Galera's. Such a node cannot join Carillon's nodes.",
                "This shows what a move would meet:", "carillon doctor --galera");
        } else if (!provider.contains("libcarillon") && (!provider.contains("/") || Files.exists(Path.of(provider)))) {
            advice.set(Level.ERROR, "wsrep_provider is " + provider + ", so the server replicates nothing.", right);
        } else if (!Files.exists(Path.of(provider)) || machine.isDenied("-r", Path.of(provider))) {
            advice.error("wsrep_provider is " + provider + ", which is missing, or cannot be read by user " + machine.configuration().user()
                + ". The server would not start.", "Install the package. " + advice.remedies().writeSetting(), right);
        }
    }

    private static void mariaDb(final ExaminedMachine machine, final Advice advice) {
        if (!machine.isOn("wsrep_on", false)) {
            advice.set(Level.ERROR, "wsrep_on is not ON. The server would take writes, and replicate none of them.", "wsrep_on = ON");
        }
        if (!machine.setting("binlog_format", "").equalsIgnoreCase("ROW")) {
            advice.set(Level.ERROR, "binlog_format is not ROW. Only rows can be certified and applied alike on all nodes.",
                "binlog_format = ROW");
        }
        // Newer servers have it on by default.
        if (machine.configuration().server().has("innodb_snapshot_isolation") && !machine.isOn("innodb_snapshot_isolation", false)) {
            advice.set(Level.WARNING, "innodb_snapshot_isolation is off. A transaction can overwrite, without an error, what another"
                + " one has committed after its snapshot.", "innodb_snapshot_isolation = ON");
        }
    }

    private static void clusterName(final ExaminedMachine machine, final Advice advice) {
        final String running = machine.status().at("/overview/cluster").asText();
        final String next = machine.configuration().server().text("wsrep_cluster_name", running);
        if (!running.isEmpty() && !next.equals(running)) {
            advice.set(Level.ERROR, "wsrep_cluster_name is " + next + ", and the running cluster is " + running + ". After a restart the"
                + " other nodes would refuse this node.", "wsrep_cluster_name = " + running);
        }
    }

    private static void mySql(final ExaminedMachine machine, final Advice advice) {
        for (final String name : List.of("gtid_mode", "enforce_gtid_consistency")) {
            // MySQL's help shows the default for an enforce_gtid_consistency that stands without a value, although that turns it on.
            if (!machine.isOn(name, false) && !machine.configuration().server().text(name, "").equals("ON")) {
                advice.set(Level.ERROR, name + " is not ON. The plugin needs GTIDs to know the server's position, and would not start.",
                    name + " = ON");
            }
        }
        if (!machine.hasBinaryLog()) {
            advice.remove(Level.ERROR, "log_bin is turned off. The plugin takes the rows of transactions from the binary log, and would"
                + " not start.", "log_bin");
        }
        MYSQL_DEFAULTS.forEach((name, needed) -> {
            final boolean holds = needed.matches("ON|OFF") ? machine.isOn(name, needed.equals("ON")) == needed.equals("ON")
                : machine.setting(name, needed).equalsIgnoreCase(needed);
            if (!holds) {
                advice.remove(Level.ERROR, name + " is not " + (needed.isEmpty() ? "empty" : needed) + ". The plugin would not start.",
                    name);
            }
        });
    }

    /** An older server rejects both settings itself. The option files' text then counts, so that the reason is named all the same. */
    private static void settingsOfMariaDb12(final ExaminedMachine machine, final Advice advice) {
        final List<String> flags = List.of(machine.setting("wsrep_mode", "").toUpperCase(Locale.ROOT).split("\\s*,\\s*"));
        if (flags.contains(SKIPS_CASCADES)) {
            advice.set(Level.ERROR, "wsrep_mode has " + SKIPS_CASCADES + ". A node that catches up would keep the children of deleted"
                + " rows, so Carillon does not start with that flag.",
                flags.stream().filter(flag -> !flag.equals(SKIPS_CASCADES)).collect(Collectors.joining(",", "wsrep_mode = \"", "\"")));
        }
        if (!machine.setting("binlog_storage_engine", "").isEmpty()) {
            advice.remove(Level.ERROR, "binlog_storage_engine is set. MariaDB does not support it on the nodes of a cluster, so Carillon"
                + " does not start on a server that obeys it.", "binlog_storage_engine");
        }
    }

    /** MySQL applies the options {@code replicate_*} only to its channels, and MariaDB also to its connection "wsrep". */
    private static void filters(final NodeConfiguration node, final Advice advice) {
        for (final String name : node.server().values().keySet()) {
            if (name.matches("binlog_(do|ignore)_db")) {
                advice.remove(Level.ERROR, name + " keeps changes of this node from the other nodes. "
                    + (node.isMySql() ? "The plugin would not start." : "The nodes would differ."), name);
            } else if (!node.isMySql() && name.matches("(wsrep\\.)?replicate_(do|ignore)_db")) {
                advice.remove(Level.ERROR, name + " also skips DDL statements of the other nodes. This node would lack their tables, and"
                    + " leave the cluster.", name);
            } else if (!node.isMySql() && name.matches("replicate_((wild_)?(do|ignore)_table|rewrite_db)")) {
                advice.add(Level.NOTE, name + " names no replication connection, so MariaDB also gives it to the cluster's appliers.",
                    "If it is meant for an asynchronous source, name that connection:", "CONNECTION." + name + " = ...");
            }
        }
    }

    private static void clusterAddress(final ExaminedMachine machine, final Advice advice) {
        final String example = "wsrep_cluster_address = gcomm://HOST1,HOST2,HOST3";
        try {
            if (machine.configuration().members().isEmpty()) {
                advice.error("wsrep_cluster_address names no node. At its next start the server would begin a cluster of its own, or join"
                    + " none.", "Name all nodes in my.cnf:", example);
            }
        } catch (final IllegalArgumentException e) {
            advice.error("The node's addresses cannot be used: " + e.getMessage() + ". The server would not start.",
                "Correct them in my.cnf. The list of nodes looks like this:", example);
        }
        if (machine.isOn("wsrep_new_cluster", false)) {
            advice.remove(Level.ERROR, "wsrep_new_cluster stands in my.cnf. Each start of this server would begin a new cluster beside the"
                + " running one.", "wsrep_new_cluster");
        }
    }
}
