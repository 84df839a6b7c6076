// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.doctor.setup.ServerSession;
import io.carillon.sidecar.monitor.Level;
import io.carillon.wsrep.options.OptionGuide;
import java.util.Optional;
import java.util.stream.Stream;

/** What a running Galera cluster would meet on its way to Carillon, beyond what the other checks find. */
final class GaleraMoveCheck implements Examination {
    @Override
    public String subject() {
        return "Galera";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) {
        if (!machine.movesFromGalera()) {
            return;
        }
        machine.configuration().named().forEach((name, value) -> option(name, value, advice));
        final Optional<ServerSession> galera = machine.servers().stream().findFirst()
            .filter(server -> server.variable("wsrep_provider").contains("galera"));
        if (galera.isEmpty()) {
            advice.error("No running Galera node was reached, so its tables and members are not checked.",
                "Run this on a node of that cluster, or name one with an account:", "carillon doctor --galera -u USER --ask-password HOST");
            return;
        }
        final ServerSession server = galera.get();
        advice.add(Level.NOTE, "Galera's and Carillon's nodes cannot form one cluster. Stop all " + server.status("wsrep_cluster_size")
            + " members for a minute or two, or let the new cluster grow as a replica of this one.",
            "The page migrate.md has both ways. One line of my.cnf changes:", "wsrep_provider = /usr/lib/carillon/libcarillon.so");
        if (!server.status("wsrep_local_state_comment").equals("Synced") || !server.status("wsrep_cluster_status").equals("Primary")) {
            advice.error(server.name() + " is no synced member of a primary component, so it may lack commits.",
                "Repair the Galera cluster before the move. This shows its state:", "SHOW GLOBAL STATUS LIKE 'wsrep%';");
        }
        if (Stream.of(server.status("wsrep_incoming_addresses").split(",", -1)).anyMatch(String::isBlank)) {
            advice.warning("A member has no address for clients, so it is a garbd. It cannot join Carillon's nodes.",
                "Run Carillon's arbitrator in its place, which reads garbd's file:", "carillon arbitrator --cfg /etc/default/garb");
        }
        server(server, advice);
    }

    private static void option(final String name, final String value, final Advice advice) {
        OptionGuide.all().stream()
            .filter(entry -> entry.name().equals(name))
            .filter(entry -> entry.here() == OptionGuide.Here.IDLE || entry.here() == OptionGuide.Here.DIFFERS)
            .forEach(entry -> advice.add(Level.NOTE, "The option " + name + "=" + value + " is accepted, but "
                + (entry.here() == OptionGuide.Here.IDLE ? "has no effect." : "acts otherwise than with Galera."), "This explains it:",
                "carillon options " + name));
    }

    private static void server(final ServerSession server, final Advice advice) {
        if (server.variable("version_comment").contains("Percona")) {
            advice.error("Percona XtraDB Cluster's server cannot load Carillon.",
                "Move to stock MySQL, as the page mysql.md describes.", "");
        }
        final String processor = server.variable("version_compile_machine");
        if (!processor.matches("x86_64|aarch64")) {
            advice.error("The server is built for " + processor + ", and Carillon's packages are for amd64 and arm64.",
                "Move to machines with one of these processors first.", "");
        } else if (processor.equals("aarch64") && !server.variable("version").contains("MariaDB")) {
            advice.error("The server is a MySQL for arm64, and Carillon's plugin for MySQL runs only on amd64.",
                "Move to machines with amd64 first.", "");
        }
        if (server.hasVariable("wsrep_ssl_mode") && !server.variable("wsrep_ssl_mode").equals("PROVIDER")) {
            advice.error("wsrep_ssl_mode is " + server.variable("wsrep_ssl_mode") + ". With Carillon the server would not start.",
                "Name certificates with socket.ssl_*, and write this into my.cnf:", "wsrep_ssl_mode = PROVIDER");
        }
        if (server.variable("innodb_encrypt_tables").matches("ON|FORCE")) {
            advice.warning("Tables are encrypted, but Carillon's log would hold their rows in plain text.",
                "Give the log a key, as the page security.md describes:", "carillon options carillon.log.key_file");
        }
        if (server.variable("innodb_snapshot_isolation").equals("OFF")) {
            advice.add(Level.NOTE, "innodb_snapshot_isolation is off, so updates can be lost, with either provider.",
                "Write this into my.cnf at the move:", "innodb_snapshot_isolation = ON");
        }
    }
}
