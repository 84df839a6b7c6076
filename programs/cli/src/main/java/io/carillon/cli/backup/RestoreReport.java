// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.backup;

import io.carillon.backup.restore.RestoreResult;
import io.carillon.backup.time.TimeText;
import io.carillon.wsrep.text.Supervisor;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Tells the operator what a restore has left, and what to do next. */
final class RestoreReport {
    private RestoreReport() {
    }

    static List<String> ofPlan(final RestoreResult plan) {
        return List.of("Nothing was changed. The key fits and no object is missing; 'carillon backup verify' also reads the objects.",
            "The restore would bring " + plan.dataDirectory() + " to " + state(plan) + ", from the base " + plan.base() + " of "
                + plan.product() + ".");
    }

    static List<String> of(final RestoreResult result, final Path configuredData) {
        if (!result.isComplete()) {
            return List.of("The standby has stopped at " + state(result) + ".");
        }
        final List<String> lines = new ArrayList<>(List.of("Restored " + result.dataDirectory() + " to " + state(result) + "."));
        if (!result.skipped().isEmpty()) {
            lines.add("The data lacks the skipped write sets " + result.skipped() + ".");
        }
        if (!result.idleEvents().isEmpty()) {
            lines.add("These events will run on no node before ALTER EVENT ... ENABLE: " + String.join(", ", result.idleEvents()));
        }
        if (!Supervisor.ofProcess().isContainer()) { // a container begins the cluster by itself
            lines.addAll(List.of("To begin a cluster from this data:", "  1. Stop all nodes of the former cluster, if my.cnf names them.",
                "  2. " + (configuredData.toString().equals(result.dataDirectory()) ? "Start" : "Set datadir in my.cnf, and start")
                    + " this server once with " + (result.product().startsWith("MySQL") ? "wsrep_new_cluster." : "galera_new_cluster."),
                "  3. Start the other nodes with empty data and state directories. They take snapshots.",
                "A node that still has its former log saves it, and reports its write sets as lost until carillon confirm-loss."));
        }
        return lines;
    }

    private static String state(final RestoreResult result) {
        final String time = result.time();
        return "seqno " + result.seqno() + (time == null ? "" : ", as of " + TimeText.show(Instant.parse(time).toEpochMilli()));
    }
}
