// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.service.process.Programs;
import io.carillon.sidecar.monitor.Level;
import io.carillon.wsrep.text.Platform;
import java.nio.file.Files;
import java.util.stream.Stream;

/** The programs by which a node gives or takes a snapshot. Their lack shows only when a node needs one. */
final class SnapshotToolsCheck implements Examination {
    @Override
    public String subject() {
        return "snapshots";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) {
        if (machine.configuration().isMySql()) {
            return; // its plugin clones, and refuses to start if it cannot
        }
        final String method = machine.setting("wsrep_sst_method", "rsync");
        if (!hasScript(machine, "wsrep_sst_" + method) && !method.equals("skip")) {
            final String lack =
                "wsrep_sst_method is " + method + ", and there is no program wsrep_sst_" + method + ". No node could join.";
            if (method.matches("rsync|rsync_wan|mariabackup|mysqldump")) {
                advice.install(lack, "Install the package that has MariaDB's snapshot scripts:", packageOfScripts(machine));
            } else {
                advice.set(Level.ERROR, lack, "wsrep_sst_method = mariabackup");
            }
        } else if (method.startsWith("rsync")) {
            need(method, "rsync", advice, "rsync");
        } else if (method.equals("mariabackup")) {
            need(method, "mariadb-backup", advice, "mariadb-backup", "mariabackup");
            need(method, "socat", advice, "socat", "nc");
        }
    }

    /** The server adds its own directory to the PATH of its scripts. */
    private static boolean hasScript(final ExaminedMachine machine, final String name) {
        return Programs.find(name).isPresent()
            || machine.program().filter(program -> Files.isExecutable(program.path().resolveSibling(name))).isPresent();
    }

    /** MariaDB 12.3 has moved the scripts out of the server's package. RHEL has that further package for all versions. */
    private static String packageOfScripts(final ExaminedMachine machine) {
        final boolean isOlder = machine.program().filter(program -> program.version().matches("(10|11|12\\.[012])\\..*")).isPresent();
        return isOlder && Platform.OF_MACHINE == Platform.DEBIAN ? "mariadb-server" : "mariadb-server-galera";
    }

    private static void need(final String method, final String packageName, final Advice advice, final String... anyOf) {
        if (Stream.of(anyOf).allMatch(name -> Programs.find(name).isEmpty())) {
            advice.install("The snapshot method " + method + " needs " + anyOf[0] + ", which is not installed. This node could neither"
                + " join nor help another node to join.", "Install it:", packageName);
        }
    }
}
