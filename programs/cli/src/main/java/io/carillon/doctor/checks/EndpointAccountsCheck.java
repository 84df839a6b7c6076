// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.endpoint.admin.ControlClient;
import io.carillon.service.process.UnixSockets;
import io.carillon.sidecar.monitor.Level;
import io.carillon.sql.Quoting;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;

/** Accounts whose sessions the endpoint on this machine cannot move, and the endpoint's own account. */
final class EndpointAccountsCheck implements Examination {
    /** A role of MariaDB has no plugin. */
    private static final Set<String> WITH_STORED_PASSWORD = Set.of("", "mysql_native_password", "caching_sha2_password", "sha256_password",
        "ed25519", "parsec");
    private static final Set<String> NOT_FOR_NETWORKS = Set.of("unix_socket", "auth_socket", "mysql_no_login");

    @Override
    public String subject() {
        return "accounts";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) throws SQLException {
        if (machine.servers().isEmpty()
            || !UnixSockets.isListening(machine.configuration().stateDirectory().resolve(ControlClient.SOCKET))) {
            return;
        }
        final boolean isMySql = machine.configuration().isMySql();
        final List<List<String>> accounts = machine.servers().getFirst().query("SELECT User, Host, plugin FROM mysql.user ORDER BY 1, 2");
        final String user = machine.configuration().user();
        if (accounts.stream().noneMatch(row -> row.subList(0, 2).equals(List.of(user, "localhost")))) {
            final String own = account(user, "localhost");
            advice.warning("The account " + own + " is missing, so the endpoint cannot read what it needs to move and replay sessions.",
                "Create it once, in an SQL client:", "CREATE USER " + own + (isMySql
                    ? " IDENTIFIED BY RANDOM PASSWORD PASSWORD EXPIRE NEVER; GRANT CONNECTION_ADMIN ON *.* TO " + own + ";"
                    : " IDENTIFIED VIA unix_socket; GRANT ALL ON *.* TO " + own + " WITH GRANT OPTION;"));
        }
        final List<String> others = accounts.stream()
            .filter(row -> !WITH_STORED_PASSWORD.contains(row.get(2)) && !NOT_FOR_NETWORKS.contains(row.get(2)))
            .map(row -> account(row.get(0), row.get(1)) + " (" + row.get(2) + ")").toList();
        if (!others.isEmpty()) {
            advice.add(Level.NOTE, (isMySql ? "These accounts cannot log in through an endpoint: "
                : "Sessions of these accounts end with their server, also behind an endpoint: ") + Advice.listed(others) + ".",
                "Give the accounts of applications a password that the server stores.", "");
        }
    }

    private static String account(final String user, final String host) {
        return Quoting.identifier(user) + "@" + Quoting.identifier(host);
    }
}
